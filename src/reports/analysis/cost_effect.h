// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

#include "analysis/comparison.h"

namespace raftperf::analysis {

/// The effect on each cost metric that both sides have and that is not zero throughout, by the test
/// of `effects_at`. Medians are given for a single point, and a ratio only where no run has a zero.
std::vector<CostEffect> cost_effects(const std::vector<PointRuns>& points);

}  // namespace raftperf::analysis
