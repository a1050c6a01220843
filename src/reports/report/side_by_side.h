// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

#include "report/document.h"
#include "report/inputs.h"

namespace raftperf::report {

/// One chart for each system that has a curve in several of these places, with the longest curve of
/// each place, and what makes that comparison unfair.
Section side_by_side_section(const std::vector<Inputs>& places, const analysis::Target& target);

}  // namespace raftperf::report
