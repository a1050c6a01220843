// SPDX-License-Identifier: Apache-2.0
#include "record/safety.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/check.h"
#include "base/collections.h"

namespace raftperf::record {
namespace {

/// The verdict and its reason, as if the replicas were known to agree.
CheckRecord judge_counts(const VerificationRecord& counts, const SafetyEvidence& evidence) {
  CheckRecord check{.name = counts.checked_writes ? "writes" : "totals", .detail = counts.detail};
  const auto with = [&check](SafetyStatus status, std::string detail) {
    check.status = status;
    check.detail = std::move(detail);
    return check;
  };
  const auto inconclusive = [&](std::string_view reason) {
    return with(SafetyStatus::kNone, fmt::format("{} ({})", reason, counts.detail));
  };
  if (counts.missing.value_or(0) > 0 || evidence.replicas_differ || !counts.violations.empty()) {
    return with(SafetyStatus::kViolated, counts.detail);
  }
  if (!counts.applied) {
    return with(SafetyStatus::kNone, "not checked: " + counts.detail);
  }
  if (evidence.sole_writer && evidence.unidentified > 0) {
    return with(SafetyStatus::kViolated,
                fmt::format("the nodes applied {} more than were sent", evidence.unidentified));
  }
  // With the check of every write, unknown outcomes and other clients hide nothing.
  const std::uint64_t sent =
      counts.checked_writes ? *counts.applied : counts.acknowledged + counts.unknown;
  if (*counts.applied > sent) {
    return evidence.sole_writer
               ? with(SafetyStatus::kViolated, counts.detail)
               : inconclusive("the count may include writes of another client or of earlier load");
  }
  if (counts.acknowledged == 0) {
    return inconclusive("no write was acknowledged");
  }
  if (*counts.applied < sent) {
    return inconclusive(
        fmt::format("writes of unknown outcome could hide the loss of up to {} "
                    "acknowledged writes",
                    std::min(sent - *counts.applied, counts.acknowledged)));
  }
  check.writes = counts.checked_writes.value_or(counts.acknowledged);
  check.values = evidence.has_sent_contents ? check.writes : 0;
  return with(SafetyStatus::kOk, counts.detail);
}

bool is_evidence(const CheckRecord& check) {
  return check.status == SafetyStatus::kOk && check.writes > 0;
}

constexpr int kEvidenceRank = 2;

/// Lower ranks decide the verdict, and are stated first.
int rank_of(const CheckRecord& check) {
  return check.status == SafetyStatus::kViolated    ? 0
         : check.status == SafetyStatus::kUndecided ? 1
         : is_evidence(check)                       ? kEvidenceRank
         : check.status == SafetyStatus::kNone      ? 3
                                                    : 4;
}

std::string gaps_in(const std::vector<CheckRecord>& checks, const CheckedRun& run) {
  const auto lacks = [&checks](auto covers) { return std::ranges::none_of(checks, covers); };
  const bool lacks_followers =
      run.replicas > 1 && lacks([](const CheckRecord& each) { return each.nodes.size() > 1; });
  std::vector<std::string_view> gaps;
  if (lacks([](const CheckRecord& each) { return is_evidence(each) && !each.is_sample; })) {
    gaps.emplace_back("the measured writes");
  }
  if (run.has_payload && lacks([](const CheckRecord& each) { return each.values > 0; })) {
    gaps.emplace_back("contents");
  } else if (run.has_payload && run.replicas > 1 && !lacks_followers &&
             lacks([](const CheckRecord& each) {
               return each.values > 0 && each.nodes.size() > 1;
             })) {
    gaps.emplace_back("contents on followers");
  }
  if (lacks_followers) {
    gaps.emplace_back("followers");
  }
  if (!lacks([](const CheckRecord& each) {
        return each.name == "state" && each.status == SafetyStatus::kNone;
      })) {
    gaps.emplace_back("the values of --state-size");
  }
  return fmt::format("{}", fmt::join(gaps, ", "));
}

}  // namespace

CheckRecord check_counts(const VerificationRecord& counts, const SafetyEvidence& evidence) {
  CheckRecord check = judge_counts(counts, evidence);
  check.nodes = evidence.replicas;
  if (check.status != SafetyStatus::kViolated && !evidence.unconfirmed.empty()) {
    if (check.status == SafetyStatus::kOk) {
      check.detail = fmt::format("{} ({})", evidence.unconfirmed, check.detail);
    } else if (evidence.unconfirmed != counts.detail) {
      check.detail = fmt::format("{}; {}", evidence.unconfirmed, check.detail);
    }
    check.status = SafetyStatus::kUndecided;
    check.has_failed = evidence.has_list_failed;
  }
  return check;
}

SafetyRecord judge_safety(std::vector<CheckRecord> checks, const CheckedRun& run) {
  std::ranges::stable_sort(checks, {}, rank_of);
  SafetyRecord safety;
  if (!checks.empty() && checks.front().status == SafetyStatus::kViolated) {
    safety.status = SafetyStatus::kViolated;
  } else if (!checks.empty() && is_evidence(checks.front())) {
    safety.status = SafetyStatus::kOk;
    safety.not_checked = gaps_in(checks, run);
  }
  const bool has_clear_cause = !checks.empty() && rank_of(checks.front()) <= kEvidenceRank;
  std::vector<std::string> clauses;
  for (const CheckRecord& check : checks) {
    CHECK(std::ranges::count(kCheckNames, check.name) == 1);
    const bool is_beside_the_point = safety.status == SafetyStatus::kViolated
                                         ? check.status != SafetyStatus::kViolated
                                         : has_clear_cause && check.status == SafetyStatus::kNone;
    if (!is_beside_the_point && !check.detail.empty()) {
      clauses.push_back(check.detail);
    }
  }
  if (!safety.not_checked.empty()) {
    clauses.push_back("not checked: " + safety.not_checked);
  }
  safety.detail = fmt::format("{}", fmt::join(clauses, "; "));
  safety.checks = std::move(checks);
  return safety;
}

bool is_data_unreadable(const RunRecord& record) {
  const bool has_timed_out = contains(record.findings, "check_timed_out", &FindingRecord::code);
  const bool has_counts = record.verification.status != VerificationStatus::kNotDone;
  return record.verification.acknowledged > 0 && !has_timed_out && !record.window.interrupted &&
         std::ranges::any_of(record.safety.checks, [has_counts](const CheckRecord& check) {
           // With the counts at hand, these are undecided only for a replica that lags.
           const bool compares_counts =
               check.name == "totals" || check.name == "writes" || check.name == "chains";
           return check.has_failed && !(compares_counts && has_counts);
         });
}

SafetyRecord derive_safety(const RunRecord& record) {
  // These records state the replicas' agreement only in the text.
  const std::string& detail = record.verification.detail;
  const bool all_agree =
      detail.ends_with(fmt::format(" {0}/{0} nodes agree", record.cluster.nodes.size()));
  const CheckRecord totals = check_counts(
      record.verification, {.sole_writer = record.option("nodes").empty(),
                            .replicas_differ = detail.find("different states") != std::string::npos,
                            .unconfirmed = all_agree || !record.verification.applied
                                               ? ""
                                               : "not every replica confirmed the writes"});
  SafetyRecord safety = judge_safety({totals}, {});
  safety.checks.clear();  // These records do not say what was compared.
  return safety;
}

}  // namespace raftperf::record
