// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "plan/make_plan.h"

namespace raftperf::run {

/// The load that an experiment chooses for one run. What is absent comes from the user's options.
struct LoadRequest {
  std::optional<double> rate_per_s{};      ///< None: a closed loop.
  std::vector<double> steps_per_s{};       ///< Further rates; all take equal parts of the window.
  std::optional<std::uint64_t> clients{};  ///< The number of clients of a closed loop.
  std::optional<load::Duration> warmup{};
  std::optional<load::Duration> measure{};
  std::string fault{};  ///< A fault schedule.
  /// Replaces the default of --max-inflight, so the run is no variant of its own.
  std::optional<std::uint64_t> in_flight{};
};

/// The request as flags of `raftperf run`, for display.
std::string to_text(const LoadRequest& request);

/// The plan of that run. Options of the other kind of loop are ignored. The error is a usage
/// mistake.
Result<Plan> plan_request(const LoadRequest& request, const Options& common,
                          const std::string& system, const Place& place);

}  // namespace raftperf::run
