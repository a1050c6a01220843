// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string_view>

#include "drivers/driver_factory.h"
#include "plan/option_values.h"
#include "plan/plan.h"

namespace raftperf::run {

/// The first option in use that shapes the key space; empty if there is none.
std::string_view key_option(const Options& options);

/// Plans `--check`. Without it, a run with a fault gets the strongest check that leaves its
/// protocol and its share of reads as they are. `factory` is null if the driver is missing.
/// REQUIRES: the plan has servers and its workload.
Result<void> plan_check(Options& options, const drivers::DriverFactory* factory, Plan& plan);

}  // namespace raftperf::run
