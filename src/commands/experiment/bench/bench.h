// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <string>
#include <vector>

#include "conclude/conclusion.h"
#include "experiment/search/search_plan.h"
#include "experiment/series/context.h"

namespace raftperf::experiment {

/// Why a system has no result, by its name.
using Problems = std::map<std::string, std::string>;

/// Removes the systems whose programs are not on this machine, and returns the fix for each.
Problems remove_missing(std::vector<std::string>& systems, const Options& options,
                        const Place& place);

/// The time per system unless the user sets one.
load::Duration default_bench_time(const Options& options, std::size_t systems);

/// One search per system, under the same conditions. The error is a usage mistake.
Result<std::vector<SearchPlan>> plan_bench(const std::vector<std::string>& systems,
                                           const Options& options, const SearchGoal& goal,
                                           const Place& place);

/// Measures each system's throughput, its capacity, and rates common to all. A system that fails is
/// added to `problems`, and the others are still measured. Returns what the command adds to the
/// findings of its rows. Blocks.
conclude::Statements run_bench(const std::vector<SearchPlan>& plans, const Context& context,
                               sweep::SweepFolder& folder, Problems& problems);

}  // namespace raftperf::experiment
