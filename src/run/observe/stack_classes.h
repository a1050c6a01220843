// SPDX-License-Identifier: Apache-2.0
//
// Sorts the stacks of a profile by the names of their frames.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "record/flamegraph_record.h"
#include "record/folded_stacks.h"

namespace raftperf::observe {

/// Puts each stack of a wall-clock profile below "[waiting]" if it sleeps or awaits a lock or a
/// disk, below "[idle]" if it awaits work, and else below "[running]". With `are_blocked`, none
/// runs.
record::FoldedStacks by_thread_state(const record::FoldedStacks& stacks, bool are_blocked);

/// Divides a CPU profile. A sample in the kernel is the kernel's. Any other belongs to its
/// innermost frame that matches one of `patterns`, or is a runtime's. Empty without patterns.
std::vector<record::ComponentRecord> by_component(
    const record::FoldedStacks& stacks, const std::map<std::string, std::string>& patterns);

}  // namespace raftperf::observe
