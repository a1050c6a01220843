// SPDX-License-Identifier: Apache-2.0
#include "plan/trace_labels.h"

#include <set>

#include "base/text_encoding.h"
#include "plan/trace_value.h"

namespace raftperf::run {

SeriesLabels::SeriesLabels(const TraceColumns& unused) {
  for (const TraceColumn& column : unused) {
    candidates_.push_back({.column = column});
  }
}

void SeriesLabels::note(const Cells& row) {
  for (Candidate& each : candidates_) {
    std::string written = each.column.cell_of(row);
    if (written == each.last_cell) {
      each.id_of_row.push_back(written.empty() ? 0 : each.id_of_row.back());
      continue;
    }
    each.last_cell = std::move(written);
    const std::string cell = ascii_lower(each.last_cell);
    const auto [at, is_new] =
        each.ids.try_emplace(cell, static_cast<std::uint32_t>(each.ids.size() + 1));
    each.has_words = each.has_words || (is_new && !cell.empty() && !parse_trace_value(cell));
    each.id_of_row.push_back(cell.empty() ? 0 : at->second);
  }
  constexpr std::size_t kLabelsMax = 10'000;  // A column with more holds measurements or ids.
  std::erase_if(candidates_, [](const Candidate& each) { return each.ids.size() > kLabelsMax; });
}

TraceColumns SeriesLabels::dividing(const std::vector<std::uint32_t>& rows,
                                    Evidence evidence) const {
  TraceColumns words;
  TraceColumns numbers;
  for (const Candidate& each : candidates_) {
    const auto id = [&](std::size_t i) { return each.id_of_row[rows[i]]; };
    std::set<std::uint32_t> labels;
    for (std::size_t i = 0; i < rows.size(); ++i) {
      labels.insert(id(i));
    }
    labels.erase(0);
    const std::size_t period = labels.size();
    if (period < 2) {
      continue;
    }
    std::size_t in_turn = 0;
    for (std::size_t i = period; i < rows.size(); ++i) {
      in_turn += id(i) != id(i - 1) && id(i) == id(i - period) ? 1U : 0U;
    }
    const bool repeats = 2 * period <= rows.size();
    if ((repeats && 4 * in_turn > 3 * (rows.size() - period)) ||
        (evidence == Evidence::kWords && repeats && each.has_words) ||
        (evidence == Evidence::kAny && (repeats || each.has_words))) {
      (each.has_words ? words : numbers).push_back(each.column);
    }
  }
  words.insert(words.end(), numbers.begin(), numbers.end());
  return words;
}

}  // namespace raftperf::run
