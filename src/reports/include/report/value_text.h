// SPDX-License-Identifier: Apache-2.0
//
// The best value of a setting, or the better build, for a terminal, a pull request and the page.
#pragma once

#include <string>
#include <vector>

#include "analysis/findings.h"
#include "analysis/margin.h"
#include "report/document.h"
#include "report/printed.h"

namespace raftperf::report {

using ValueComparisons = std::vector<analysis::ValueComparison>;

/// Whether the comparisons take the place of the sustained rates: repeats at one load say which
/// value is best, but not how much load it sustains.
bool values_lead(const ValueComparisons& comparisons, const analysis::Answer& answer);

/// The winner, or that the first values are equal or unresolved; a sentence for each system.
std::string values_sentence(const ValueComparisons& comparisons);

/// The tables and notes; with the sentence, unless that is the document's headline.
Section values_section(const ValueComparisons& comparisons, const analysis::Answer& answer);

conclude::Statement margin_statement(const analysis::MarginCheck& check,
                                     const analysis::MarginResult& result);

}  // namespace raftperf::report
