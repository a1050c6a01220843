// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

#include "report/document.h"
#include "report/inputs.h"

namespace raftperf::report {

/// For each system that has a curve in several of these places, one chart with the longest curve of
/// each, and what makes that comparison unfair.
Section side_by_side_section(const std::vector<Inputs>& places, const analysis::Target& target);

}  // namespace raftperf::report
