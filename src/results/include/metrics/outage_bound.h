// SPDX-License-Identifier: Apache-2.0
//
// How long service may have stopped in a run that reports no outage.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "metrics/summary.h"

namespace raftperf::load {

/// An outage is longer than this many times the usual latency.
inline constexpr int kUsualLatencies = 2;

/// Both a sparse load and a high latency hide short outages. `p50_ns` is the median of the window,
/// which the usual latency never exceeds. A closed loop has no rate.
inline double outage_bound_s(std::optional<double> rate_per_s, std::uint64_t burst,
                             std::optional<std::int64_t> p50_ns) noexcept {
  const double rate = rate_per_s.value_or(0);
  return std::max(rate > 0 ? shortest_outage_s(rate, burst) : 0,
                  kUsualLatencies * static_cast<double>(p50_ns.value_or(0)) / 1e9);
}

}  // namespace raftperf::load
