// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <string>

#include "record/sweep_row.h"

namespace raftperf::report {

/// How many operations failed, by the reason in words.
using FailureCounts = std::map<std::string, std::uint64_t>;
/// Adds those of a run. Its record knows more than its row; null where there is none.
void add_failures(const analysis::SweepRow& row, const record::RunRecord* record,
                  FailureCounts& counts);
/// The most frequent first: "1,000 not sent, no leader; 8 no answer in time".
std::string failures_text(const FailureCounts& counts);

/// "3,999/s succeeded and 20.0 % failed (limit 0.10 %)", with the limit of the first of `reasons`,
/// for which a load is OVERLOADED. `failed` may be empty.
std::string shortfall_text(const std::string& achieved, const std::string& failed,
                           const std::vector<record::FindingRecord>& reasons);

}  // namespace raftperf::report
