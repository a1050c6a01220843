// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

#include "analysis/value_comparison.h"

namespace raftperf::analysis {

/// Names each value by the options and knobs in which the values differ.
void label_values(std::vector<ValueResult>& values);

}  // namespace raftperf::analysis
