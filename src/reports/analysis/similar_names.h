// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include "record/sweep_row.h"

namespace raftperf::analysis {

/// Spreadsheets capitalise a retyped cell, which separates its row from the others. Returns a line
/// for each condition that these rows spell in several ways.
std::vector<std::string> similar_name_notes(const std::vector<SweepRow>& rows);

}  // namespace raftperf::analysis
