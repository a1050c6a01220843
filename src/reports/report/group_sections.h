// SPDX-License-Identifier: Apache-2.0
//
// What a sweep over the number of Raft groups shows, and mass failovers.
#pragma once

#include <string>
#include <vector>

#include "analysis/group_curves.h"
#include "report/document.h"
#include "report/subject.h"

namespace raftperf::report {

using GroupCurves = std::vector<analysis::GroupCurve>;

/// How many groups fit, or what more active groups do.
std::string groups_sentence(const GroupCurves& curves, const analysis::Target& target);

/// The cost of an idle group, and a row for each count.
Section groups_section(const GroupCurves& curves);

Figures group_charts(const GroupCurves& curves, const Subject& subject);

/// The times of the repeats of each fault; empty without such runs.
Blocks failover_blocks(const std::vector<analysis::SweepRow>& rows);
Section failover_section(const Subject& subject);

}  // namespace raftperf::report
