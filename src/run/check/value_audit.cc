// SPDX-License-Identifier: Apache-2.0
#include "check/value_audit.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/numbers.h"

namespace raftperf::run {
namespace {

using report::count_text;

std::string source_of(const ValuePass& pass) {
  return pass.node < 0 ? "" : fmt::format(" from node{}", pass.node);
}

/// Adds the violations of one pass to `record`, and returns their descriptions.
std::vector<std::string> note_violations(const ValuePass& pass,
                                         record::VerificationRecord& record) {
  std::vector<std::string> clauses;
  const auto note = [&](const char* kind, const std::vector<std::uint64_t>& keys,
                        std::string_view words) {
    if (keys.empty()) {
      return;
    }
    const std::string first = std::to_string(std::ranges::min(keys));
    record.violations.push_back(
        {.kind = kind,
         .nodes = pass.node < 0 ? std::vector<int>() : std::vector{pass.node},
         .count = keys.size(),
         .numbers = first});
    clauses.push_back(fmt::format("{} of {} values that were read back{} {}, first at key {}",
                                  count_text(keys.size()), count_text(pass.read()), source_of(pass),
                                  words, first));
  };
  note("lost", pass.missing, "are missing although they were acknowledged");
  note("corrupted", pass.changed, "differ from what was sent");
  record.missing = std::max<std::uint64_t>(record.missing.value_or(0), pass.missing.size());
  return clauses;
}

/// REQUIRES: every pass has passed.
record::CheckRecord describe_coverage(const ValueAudit& audit, std::span<const ValuePass> passes) {
  std::set<int> owners;
  std::set<int> asked;
  std::uint64_t read = audit.keys;
  for (const ValuePass& pass : passes) {
    owners.insert(pass.owner);
    asked.insert(pass.node);
    read = std::min(read, pass.intact);
  }
  owners.erase(-1);
  const std::string source = owners.size() > 1  ? fmt::format(" from {} nodes", owners.size())
                             : asked.size() > 1 ? fmt::format(" through {} nodes", asked.size())
                                                : "";
  const std::string count = read == audit.keys
                                ? count_text(read)
                                : fmt::format("within --check-timeout, {} of {}", count_text(read),
                                              count_text(audit.keys));
  const std::uint64_t compared = audit.compares_contents ? read : 0;
  return {.name = "values",
          .status = SafetyStatus::kOk,
          .detail = fmt::format("{} values read back{}{}", count, source,
                                audit.compares_contents ? " as they were sent" : ""),
          .writes = compared,  // A store may answer for a key that it does not have.
          .values = compared,
          .nodes = {owners.begin(), owners.end()}};
}

}  // namespace

record::CheckRecord judge_values(const ValueAudit& audit, std::span<const ValuePass> passes,
                                 record::VerificationRecord& record) {
  const auto undecided = [](std::string detail) {
    return record::CheckRecord{.name = "values",
                               .status = SafetyStatus::kUndecided,
                               .detail = std::move(detail),
                               .has_failed = true};
  };
  const ValuePass& first = passes.front();
  if (audit.is_templated && !audit.has_intact_marker && first.read() > 0 &&
      first.changed.size() == first.read()) {
    return undecided(fmt::format(
        "none of {} values read back as it was sent; unless the store has damaged them, correct "
        "read_value or set encodes_values in the system definition",
        count_text(first.read())));
  }
  std::vector<std::string> clauses;
  for (const ValuePass& pass : passes) {
    std::ranges::move(note_violations(pass, record), std::back_inserter(clauses));
  }
  if (!clauses.empty()) {
    record.status = VerificationStatus::kFailed;
    record.detail = clauses.front() + (clauses.size() > 1 ? "; run.json has more" : "");
    return {.name = "values", .status = SafetyStatus::kViolated, .detail = record.detail};
  }
  const auto failed = std::ranges::find_if_not(passes, &ValuePass::has_passed);
  return failed == passes.end() ? describe_coverage(audit, passes)
                                : undecided(fmt::format("the values could not be read back{}: {}",
                                                        source_of(*failed), failed->problem));
}

}  // namespace raftperf::run
