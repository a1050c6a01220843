// SPDX-License-Identifier: Apache-2.0
//
// The words for a contrast, which `bench`, `ab` and `compare` share.
#pragma once

#include <string>

#include "analysis/contrast.h"
#include "base/table.h"

namespace raftperf::report {

/// "1.14", "12"; with two significant digits at least.
std::string factor_text(double factor);

/// "1.14 (1.10 to 1.18)", "at least 1.10", or "-" without an interval.
std::string ratio_text(const analysis::Contrast& contrast);

/// "within 5 %".
std::string margin_text();

Cell comparison_cell(analysis::Verdict verdict);

}  // namespace raftperf::report
