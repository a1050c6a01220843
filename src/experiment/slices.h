// SPDX-License-Identifier: Apache-2.0
//
// Repeats the closed loops of one round in slices, and adds the result to their rows.
// docs/ANALYSIS.md, "Slices", has the method.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "experiment/context.h"
#include "experiment/sweep/folder.h"

namespace raftperf::experiment {

/// Whether raftperf starts the plan's nodes on this machine and in its network, so that they can
/// stay up beside another cluster. No other cluster is ever frozen.
bool is_own_here(const run::Plan& plan);

/// Whether such a cluster goes on as it was after a freeze of seconds.
bool survives_freeze(const run::Plan& plan);

/// Sets the knob with which a server ignores a freeze, if it has one.
void prepare_for_freeze(run::Plan& plan);

/// Whether the plan is a closed loop that can be repeated in slices.
bool can_slice(const run::Plan& plan);

/// A run that was just measured, and whose nodes are still up.
struct Unsliced {
  std::size_t cluster = 0;
  run::Plan plan;  ///< REQUIRES: `can_slice`.
  record::RunRecord record;
  analysis::SweepRow row;  ///< As stored.
};

struct SliceOutcome {
  /// The row of the run, with the figures of its slices unless these had an election.
  analysis::SweepRow row;
  std::optional<analysis::SweepRow> alarm{};  ///< A stored row with a violation or a failed node.
  std::string problem{};  ///< Why the cluster is unfit for further runs; empty if it is fit.
};

/// Returns an outcome for each run. Blocks. An error means that no result can be stored.
/// REQUIRES: at least two runs.
Result<std::vector<SliceOutcome>> add_slices(std::span<const Unsliced> runs, const Context& context,
                                             sweep::SweepFolder& folder);

}  // namespace raftperf::experiment
