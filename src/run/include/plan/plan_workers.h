// SPDX-License-Identifier: Apache-2.0
//
// How many threads a fleet's client needs, so that it is not what a run measures.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "plan/option_values.h"
#include "plan/plan.h"

namespace raftperf::run {

/// On a fleet and without --workers: as many as the load needs, before the client's cores are
/// known.
void plan_workers(Options& options, Plan& plan);

/// Lowers a number that `plan_workers` chose to what a client with so many cores can run.
void fit_workers(std::uint32_t cores, Plan& plan);

/// The vCPUs of an EC2 instance type such as c6i.2xlarge; none for any other text.
std::optional<std::uint32_t> vcpus_of(const std::string& instance);

/// The highest rate that the plan's workers can offer when they are saturated, as far as that is
/// known without reaching the client. None if the protocol's cost is unknown.
std::optional<double> client_limit_per_s(const Plan& plan);

}  // namespace raftperf::run
