// SPDX-License-Identifier: Apache-2.0
#include "analysis/latency_tail.h"

#include <algorithm>
#include <cmath>

#include "analysis/pass_spread.h"
#include "base/collections.h"

namespace raftperf::analysis {

std::vector<TailLimit> tail_limits(const SweepRow& row, const Target& target) {
  std::vector<TailLimit> limits;
  for (const auto& [max_ns, share] :
       {std::pair(target.p95_max_ns, 0.05), std::pair(target.p99_max_ns, 0.01),
        std::pair(target.p99_9_max_ns, 0.001)}) {
    if (max_ns) {
      limits.push_back({*max_ns, share});
    }
  }
  if (target.p99_over_p50_max && row.p50_ns) {
    limits.push_back(
        {std::llround(*target.p99_over_p50_max * static_cast<double>(*row.p50_ns)), 0.01});
  }
  return limits;
}

LatencyTail::LatencyTail(const SweepRow& row) : measure_s_(row.measure_s.value_or(1)) {
  for (const auto& [latency_ns, share] :
       {std::pair(row.p50_ns, 0.5), std::pair(row.p90_ns, 0.1), std::pair(row.p95_ns, 0.05),
        std::pair(row.p99_ns, 0.01), std::pair(row.p99_9_ns, 1e-3), std::pair(row.p99_99_ns, 1e-4),
        std::pair(row.max_ns, 0.0)}) {
    if (latency_ns) {
      points_.emplace_back(static_cast<double>(*latency_ns), share);
    }
  }
  for (const auto& [latency_ns, share] : row.slower_than) {
    points_.emplace_back(static_cast<double>(latency_ns), share);
  }
  std::ranges::stable_sort(points_, {}, &std::pair<double, double>::first);
}

double LatencyTail::share_slower(double latency_ns) const {
  const auto above =
      std::ranges::upper_bound(points_, latency_ns, {}, &std::pair<double, double>::first);
  if (above == points_.begin()) {
    return 1;
  }
  if (above == points_.end()) {
    return 0;
  }
  const auto [from_ns, from] = *(above - 1);
  const auto [to_ns, to] = *above;
  const double part = (latency_ns - from_ns) / (to_ns - from_ns);
  return from > 0 && to > 0 ? from * std::pow(to / from, part) : from + (to - from) * part;
}

LatencyBand merged_latency(std::span<const LatencyTail> trials, double share) {
  const auto count = static_cast<double>(trials.size());
  const double margin = count > 1 ? student_t(count - 1, kPassConfidence) / std::sqrt(count) : 0;
  auto mean_s = sum_of<double>(trials, [&](const auto& each) { return each.measure_s() / count; });
  const auto crossing = [&](double deviations) {
    constexpr int kHalvings = 20;
    double low_ns = 1e2;
    double high_ns = 1e13;
    std::vector<double> shares(trials.size());
    for (int i = 0; i < kHalvings; ++i) {
      const double middle_ns = std::sqrt(low_ns * high_ns);
      std::ranges::transform(trials, shares.begin(), [&](const LatencyTail& each) {
        return each.share_slower(middle_ns) * each.measure_s() / mean_s;
      });
      const Moments moments = moments_of(shares);
      (moments.mean + deviations * moments.deviation > share ? low_ns : high_ns) = middle_ns;
    }
    return high_ns;
  };
  return {.estimate_ns = crossing(0), .low_ns = crossing(-margin), .high_ns = crossing(margin)};
}

}  // namespace raftperf::analysis
