// SPDX-License-Identifier: Apache-2.0
//
// Searched systems compared two at a time, and the ranks that follow; docs/COMPARING.md has the
// method.
#pragma once

#include "analysis/findings.h"

namespace raftperf::analysis {

/// Fills in the pairs and the ranks. `rows` are in the order they were measured.
/// REQUIRES: the systems are sorted by falling estimate.
void compare_systems(const std::vector<SweepRow>& rows, Answer& answer);

}  // namespace raftperf::analysis
