// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include "analysis/scorecard.h"
#include "base/table.h"
#include "report/printed.h"

namespace raftperf::report {

/// The scorecard's tables and notes; empty for an empty card.
Blocks scorecard_blocks(const analysis::Scorecard& card, Format format = Format::kText);
/// The longest median outage, as a headline; empty for an empty card.
std::string scorecard_sentence(const analysis::Scorecard& card);

/// One row per score, in order; with several systems, under a heading row per fault.
/// REQUIRES: a card that is not empty.
Table scorecard_table(const analysis::Scorecard& card);
/// Elections, catch-up time and failed operations.
Table scorecard_details(const analysis::Scorecard& card);
/// Conditions, excluded runs and the legend.
std::vector<std::string> scorecard_notes(const analysis::Scorecard& card);

Cell safety_cell(SafetyStatus status);

}  // namespace raftperf::report
