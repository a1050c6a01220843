// SPDX-License-Identifier: Apache-2.0
#include "analysis/spread_cause.h"

#include <algorithm>
#include <map>

#include "findings/table.h"
#include "record/stall_record.h"

namespace raftperf::analysis {
namespace {

SpreadCause cause_of_miss(const SweepRow& row) {
  using enum SpreadCause::Source;
  if (row.bottleneck_code == "stalls" && !row.stall_cause.empty() &&
      row.stall_cause != record::cause::kUnexplained) {
    const std::string finding = "stall_" + row.stall_cause;
    return conclude::definition_of(finding).subject == conclude::Subject::kSystem
               ? SpreadCause{kOwnStalls, finding}
               : SpreadCause{kMachineOrClient};
  }
  const bool is_uncertain = row.rig == RigStatus::kSuspect || row.rig == RigStatus::kInvalid;
  return {is_uncertain || row.bottleneck_code == "client" || saturates_shared_cores(row)
              ? kMachineOrClient
              : kUnexplained};
}

template <typename Key>
Key key_of_largest(const std::map<Key, double>& weights) {
  return std::max_element(weights.begin(), weights.end(),
                          [](const auto& a, const auto& b) { return a.second < b.second; })
      ->first;
}

}  // namespace

SpreadCause spread_cause(std::span<const Trial> trials, const Capacity& capacity) {
  using enum SpreadCause::Source;
  if (is_lower_bound(capacity.bound) && capacity.bound != Bound::kUntried) {
    return {kMachineOrClient};
  }
  double top_per_s = 0;
  for (const Trial& trial : trials) {
    top_per_s = std::max(top_per_s, trial.passed() ? trial.rate_per_s : 0);
  }
  std::map<SpreadCause::Source, double> by_source;
  std::map<std::string, double> by_finding;
  for (const Trial& trial : trials) {
    if (trial.passed() || trial.rate_per_s > top_per_s) {
      continue;
    }
    const SpreadCause cause = cause_of_miss(*trial.row);
    by_source[cause.source] += trial.excess;
    if (cause.source == kOwnStalls) {
      by_finding[cause.finding] += trial.excess;
    }
  }
  const auto source = by_source.empty() ? kUnexplained : key_of_largest(by_source);
  return {source, source == kOwnStalls ? key_of_largest(by_finding) : ""};
}

}  // namespace raftperf::analysis
