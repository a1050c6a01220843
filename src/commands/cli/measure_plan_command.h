// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "cli/command.h"

namespace raftperf::cli {

/// `raftperf measure-plan`, which a fleet's client runs: measures the encoded plan on standard
/// input and logs to standard error. Returns the exit status.
int measure_plan_main(const Place& place);

}  // namespace raftperf::cli
