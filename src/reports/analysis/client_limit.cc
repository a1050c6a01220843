// SPDX-License-Identifier: Apache-2.0
#include "analysis/client_limit.h"

#include <algorithm>

namespace raftperf::analysis {
namespace {

bool was_beyond_client(const SweepRow& row) {
  const auto has = [&row](const char* code) { return row.rig_reasons.has(code); };
  // A delay at a rate that leaves CPU time is a disturbance, and no limit.
  const bool was_delayed = has("rig_share_p50") || has("rig_share_p99");
  const bool was_saturated = row.bottleneck_code == "client" || row.bottleneck_code == "cores" ||
                             has("client_bound") || has("client_cpu_wait");
  return row.rig == RigStatus::kInvalid && !row.is_alarming() &&
         (has("rig_late") || has("relay_overloaded") || (was_delayed && was_saturated));
}

}  // namespace

std::map<Conditions, double> client_limits_of(std::span<const SweepRow> rows) {
  const auto is_on_curve = [](const SweepRow& row) {
    return row.offered_per_s && row.trial.empty() && row.fault.empty();
  };
  std::map<Conditions, double> highest;
  for (const SweepRow& row : rows) {
    if (is_on_curve(row) && row.rig != RigStatus::kInvalid) {
      double& rate = highest[row.conditions()];
      rate = std::max(rate, row.offered_per_s.value_or(0));
    }
  }
  std::map<Conditions, double> limits;
  for (const SweepRow& row : rows) {
    if (!is_on_curve(row) || !was_beyond_client(row)) {
      continue;
    }
    const double rate = row.offered_per_s.value_or(0);
    if (const auto measured = highest.find(row.conditions());
        measured != highest.end() && measured->second < rate) {
      double& limit = limits.try_emplace(row.conditions(), rate).first->second;
      limit = std::min(limit, rate);
    }
  }
  return limits;
}

}  // namespace raftperf::analysis
