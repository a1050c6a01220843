// SPDX-License-Identifier: Apache-2.0
//
// Results as text for a terminal.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "analysis/comparison.h"
#include "analysis/target.h"
#include "base/table.h"
#include "conclude/conclusion.h"
#include "record/run_record.h"

namespace raftperf::report {

enum class Detail : std::uint8_t {
  kSummary,  ///< The answer, its figures, and what puts it in doubt.
  kFull,     ///< Everything: `--verbose` and the page.
};

inline Detail detail_of(bool is_verbose) { return is_verbose ? Detail::kFull : Detail::kSummary; }

/// `text` broken between words at 80 columns; each line but the first begins with `indent` blanks.
std::string wrapped(std::string_view text, std::size_t indent);

/// Of the scheduled operations those that were not answered ok; 0 if there were none.
double failed_share(const load::Books& books);

/// The conclusion of a run and its topics, on at most 80 columns.
std::string run_summary(const record::RunRecord& record, const analysis::Target& target,
                        Detail detail = Detail::kSummary, conclude::Statements of_command = {});

// Of a load that changes; empty for any other.

/// From the lowest rate to the highest: "1,000/s to 20,000/s"; or "a recording of up to 900/s".
std::string changing_load_text(const record::RunRecord& record);
/// What was carried, and the first part that failed or was slower than the target; no full stop.
std::string steps_sentence(const record::RunRecord& record, const analysis::Target& target);
/// A row for each part.
Table steps_table(const record::RunRecord& record, const analysis::Target& target);

/// One line a run, with both judgements on each. Its columns are wide enough to print rows one by
/// one.
Table run_table(const std::vector<record::RunRecord>& records);

/// A comparison, at most 80 columns wide but for long names. What makes it
/// unfair comes first, the answer last.
std::string comparison_text(const analysis::Comparison& comparison);

}  // namespace raftperf::report
