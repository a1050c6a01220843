// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "engine/run.h"
#include "record/run_record.h"

namespace raftperf::run {

/// Runs the plan's driver, workload and pace against the stub, for less than a second: once with
/// one outstanding, once with as many as the plan allows. Then, in an open loop, the plan's own
/// load for two seconds: what it misses there no cluster on this machine can be blamed for. What
/// cannot be measured stays absent; a run does without its floor. `signals` end it.
record::FloorRecord measure_floor(const RunPlan& plan, const drivers::DriverFactory& factory,
                                  const std::filesystem::path& stub_program,
                                  const std::vector<std::string>& stub_arguments,
                                  const Signals& signals);

}  // namespace raftperf::run
