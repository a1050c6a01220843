// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "kubernetes/record/records.h"

namespace raftperf::report {

/// "during a compaction" for a `WatchStallRecord::during`; empty for an empty one.
std::string during_text(std::string_view during);

/// Clauses on the watchers, what they received and their longest stall.
std::vector<std::string> watch_parts(const record::WatchRecord& watch);

}  // namespace raftperf::report
