// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>

#include "engine/run.h"

namespace raftperf::run {

/// A short run whose result is only a number; none if it was interrupted or nothing was ok.
std::optional<load::Summary> measure_briefly(const RunPlan& plan,
                                             const drivers::DriverFactory& factory,
                                             const Signals& signals);

/// A quarter of a second of the plan's workload with so many closed-loop clients.
std::optional<load::Summary> closed_loop(RunPlan plan, std::uint32_t outstanding,
                                         const drivers::DriverFactory& factory,
                                         const Signals& signals);

}  // namespace raftperf::run
