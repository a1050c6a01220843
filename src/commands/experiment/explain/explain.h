// SPDX-License-Identifier: Apache-2.0
//
// The strategy of `explain`: one cluster for each system, whose syncs and round trips are delayed
// by one step after the other, idle and under load.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "analysis/waits.h"
#include "experiment/series/series.h"
#include "experiment/systems.h"

namespace raftperf::experiment {

struct ExplainPlan {
  std::vector<std::string> systems;  ///< Names or paths, as given.
  Options options;  ///< The options of all runs. `rate` applies to the runs under load.
  std::string why_no_network{};  ///< Why round trips cannot be emulated; empty if they can.
};

/// Starts nothing. The error is a usage mistake.
/// REQUIRES: the process has one thread, so that it can get namespaces.
Result<ExplainPlan> plan_explain(const std::vector<std::string>& systems, const Options& options,
                                 const Place& place);

struct ExplainOutcome {
  std::vector<analysis::Explanation> systems;  ///< The systems that had a run.
  conclude::Statements statements;
};

/// Each run gets a directory in `out`. `step` gets a line before each run. Blocks.
ExplainOutcome run_explain(const ExplainPlan& plan, const std::filesystem::path& out,
                           const Context& context, const cluster::Notice& step);

}  // namespace raftperf::experiment
