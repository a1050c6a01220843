// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/measure/object_check.h"

#include <fmt/format.h>

#include "base/numbers.h"
#include "config/secrets.h"
#include "kubernetes/measure/stores.h"

namespace raftperf::run {
namespace {

Result<void> compare_all(const SessionState& state, load::Objects& objects) {
  TRY_ASSIGN(const auto store, open_store(state));
  const std::vector<load::Group>& groups = state.load.workload.mix.groups;
  for (std::size_t group = 0; group < groups.size(); ++group) {
    if (groups[group].objects > 0) {
      TRY_ASSIGN(const auto stored, store->stored(groups[group]));
      objects.compare(static_cast<std::uint16_t>(group), stored, std::chrono::steady_clock::now());
    }
  }
  return {};
}

}  // namespace

void check_objects(SessionState& state, load::Objects& objects,
                   const record::SafetyEvidence& replicas) {
  record::VerificationRecord& record = state.record.verification;
  const auto read = compare_all(state, objects);
  const load::Objects::Comparison found = objects.comparison();
  if (found.wrong > 0 || replicas.replicas_differ) {
    record.status = VerificationStatus::kFailed;
    record.missing = found.wrong;
    record.detail = found.wrong > 0
                        ? fmt::format("{} objects are wrong: {}", found.wrong, found.example)
                        : record.detail;
    state.record.safety = {.status = SafetyStatus::kViolated, .detail = record.detail};
  } else if (!read) {
    record.status = VerificationStatus::kNotDone;
    record.detail = "the objects could not be read: " +
                    record::without_credentials(read.error(), state.load.driver.settings);
    state.record.safety = {.detail = "not checked: " + record.detail};
  } else {
    record.status = VerificationStatus::kPassed;
    record.missing = 0;
    record.detail =
        fmt::format("all {} objects are as acknowledged; {}", report::count_text(found.compared),
                    replicas.unconfirmed.empty() ? record.detail : replicas.unconfirmed);
    state.record.safety = {
        .status = replicas.unconfirmed.empty() ? SafetyStatus::kOk : SafetyStatus::kUndecided,
        .detail = record.detail};
  }
}

}  // namespace raftperf::run
