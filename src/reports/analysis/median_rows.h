// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <span>
#include <vector>

#include "record/sweep_row.h"

namespace raftperf::analysis {

/// One row for each configuration, load and fault, with the median of each latency over its
/// repeats, as in a `Point`. A closed loop has the throughput of all repeats together. A verdict is
/// that of most repeats. INVALID runs, and those that count for no result, are left out.
std::vector<SweepRow> median_rows(std::span<const SweepRow> rows);

}  // namespace raftperf::analysis
