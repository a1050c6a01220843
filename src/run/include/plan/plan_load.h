// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "engine/run.h"
#include "plan/option_values.h"
#include "plan/place.h"

namespace raftperf::run {

inline constexpr std::uint64_t kInFlightMin = 1000;       ///< Of the default of --max-inflight.
inline constexpr std::uint64_t kInFlightMax = 4'000'000;  ///< What --max-inflight takes.

/// The part of a plan that concerns the load alone. The error is a usage mistake.
Result<void> plan_load(Options& options, RunPlan& plan);

/// Makes `auto` the default warm-up if the run starts JVMs, which are slow until their code is
/// compiled. A cluster that runs already keeps the default, and so does a load that has its own.
void warm_up_a_jvm(Options& options, const std::string& system, const Place& place);

}  // namespace raftperf::run
