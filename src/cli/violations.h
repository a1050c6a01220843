// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdio>
#include <vector>

#include "record/sweep_row.h"

namespace raftperf::cli {

std::size_t count_violations(const std::vector<analysis::SweepRow>& rows);

/// kInvalid if any run violated safety, else kDone.
int status_of(const std::vector<analysis::SweepRow>& rows);

/// One line per run with a safety violation, as plain text; none if there is none.
std::vector<std::string> violation_lines(const std::vector<analysis::SweepRow>& rows);

void print_violations(std::FILE* stream, const std::vector<analysis::SweepRow>& rows);

}  // namespace raftperf::cli
