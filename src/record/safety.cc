// SPDX-License-Identifier: Apache-2.0
#include "record/safety.h"

#include <fmt/format.h>

#include <algorithm>

namespace raftperf::record {

SafetyRecord judge_safety(const VerificationRecord& counts, const SafetyEvidence& evidence) {
  if (counts.missing.value_or(0) > 0 || evidence.replicas_differ || !counts.violations.empty()) {
    return {.status = SafetyStatus::kViolated, .detail = counts.detail};
  }
  if (!counts.applied) {
    return {.status = SafetyStatus::kUndecided, .detail = "not checked: " + counts.detail};
  }
  const auto undecided = [&counts](std::string_view reason) {
    return SafetyRecord{.status = SafetyStatus::kUndecided,
                        .detail = fmt::format("{} ({})", reason, counts.detail)};
  };
  if (evidence.sole_writer && evidence.unidentified > 0) {
    return {
        .status = SafetyStatus::kViolated,
        .detail = fmt::format("the nodes applied {} more than were sent", evidence.unidentified)};
  }
  // With the check of every write, unknown outcomes and other clients hide nothing.
  const std::uint64_t sent =
      counts.checked_writes ? *counts.applied : counts.acknowledged + counts.unknown;
  if (*counts.applied > sent) {
    return evidence.sole_writer
               ? SafetyRecord{.status = SafetyStatus::kViolated, .detail = counts.detail}
               : undecided("the count may include writes of another client or of earlier load");
  }
  if (counts.acknowledged == 0) {
    return undecided("no write was acknowledged");
  }
  if (*counts.applied < sent) {
    return undecided(
        fmt::format("writes of unknown outcome could hide the loss of up to {} "
                    "acknowledged writes",
                    std::min(sent - *counts.applied, counts.acknowledged)));
  }
  return evidence.unconfirmed.empty()
             ? SafetyRecord{.status = SafetyStatus::kOk, .detail = counts.detail}
             : undecided(evidence.unconfirmed);
}

SafetyRecord combine(const SafetyRecord& first, const SafetyRecord& second) {
  const bool is_second_worse =
      second.status == SafetyStatus::kViolated
          ? first.status != SafetyStatus::kViolated
          : second.status == SafetyStatus::kUndecided && first.status != SafetyStatus::kViolated;
  const SafetyRecord& worse = is_second_worse ? second : first;
  const SafetyRecord& other = is_second_worse ? first : second;
  const bool hides_other = worse.status == SafetyStatus::kViolated && other.status != worse.status;
  return {worse.status, hides_other ? worse.detail : worse.detail + "; " + other.detail};
}

SafetyRecord derive_safety(const RunRecord& record) {
  // These records state the replicas' agreement only in the text.
  const std::string& detail = record.verification.detail;
  const bool all_agree =
      detail.ends_with(fmt::format(" {0}/{0} nodes agree", record.cluster.nodes.size()));
  return judge_safety(record.verification,
                      {.sole_writer = record.option("nodes").empty(),
                       .replicas_differ = detail.find("different states") != std::string::npos,
                       .unconfirmed = all_agree ? "" : "not every replica confirmed the writes"});
}

}  // namespace raftperf::record
