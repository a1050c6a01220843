// SPDX-License-Identifier: Apache-2.0
#include "plan/trace_table.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <string>
#include <vector>

#include "base/text_encoding.h"
#include "base/text_input.h"
#include "base/units.h"
#include "plan/column_names.h"
#include "plan/timestamp.h"

namespace raftperf::run {
namespace {

constexpr std::size_t kTitleLinesMax = 20;

/// A spreadsheet's error is a missing value and no comment.
bool is_comment(std::string_view text) {
  constexpr std::array<std::string_view, 7> kErrors{"#N/A",  "#DIV/0!", "#NAME?", "#NULL!",
                                                    "#NUM!", "#REF!",   "#VALUE!"};
  return text.starts_with('#') && std::ranges::count(kErrors, text) == 0;
}

std::string_view without_comment(std::string_view text) {
  text = strip_blanks(text);
  return is_comment(text) ? "" : strip_blanks(text.substr(0, text.find('#', 1)));
}

/// The next line that is no comment, with its cells cleaned.
std::optional<analysis::CsvLine> next_row(analysis::CsvLines& lines) {
  auto line = lines.next();
  while (line && is_comment(strip_blanks(line->cells.front()))) {
    line = lines.next();
  }
  if (line) {
    for (std::string& cell : line->cells) {
      cell = std::string(without_comment(cell));
    }
  }
  return line;
}

/// The table that would start at one of the first lines.
struct Start {
  analysis::CsvLines lines;
  Cells cells;      ///< Of that line.
  Cells following;  ///< Of its next row; empty if there is none.
};

Start start_at(std::string_view text, std::size_t number, std::optional<char> separator) {
  const std::string_view first = without_comment(text.substr(0, text.find('\n')));
  analysis::CsvLines lines(text, number);
  lines.set_separator(separator.value_or(lines.separator()));
  // In a single column a comma is a decimal mark.
  const bool is_decimal = std::ranges::count(first, ',') == 1 && !first.ends_with(',') &&
                          first.find_first_not_of("0123456789,") == std::string_view::npos;
  if (is_decimal || first.find(lines.separator()) == std::string_view::npos) {
    lines.set_separator(kNoSeparator);
  }
  analysis::CsvLines ahead = lines;
  const auto own = next_row(ahead);
  const auto following = next_row(ahead);
  return {lines, own ? own->cells : Cells{""}, following ? following->cells : Cells()};
}

std::vector<Start> starts_of(std::string_view text) {
  std::vector<Start> starts;
  std::optional<char> separator;
  for (std::size_t number = 1; !text.empty() && starts.size() <= kTitleLinesMax; ++number) {
    const std::string_view line = text.substr(0, text.find('\n'));
    if (line.starts_with("sep=") && line.size() > 4) {  // A spreadsheet's hint for itself.
      separator = line[4];
    } else if (without_comment(line).find_first_not_of(",;|\t \"") != std::string_view::npos) {
      starts.push_back(start_at(text, number, separator));
    }
    text.remove_prefix(line.size() + 1);
  }
  return starts;
}

bool is_time(const std::string& cell) {
  return is_timestamp(cell) || is_timestamp(cell + " 00:00:00");
}

bool names_time(const std::string& cell) { return time_name(cell).has_value(); }

bool looks_numeric(const std::string& cell) {
  return cell.find_first_of("0123456789+-.") == 0 || parse_digits<double>(cell);
}

/// The last line before the data. Unless it names a time, neither it nor a title above it may look
/// like a row with a mistake. Without any data, it is a first line of words.
std::optional<std::size_t> header_among(const std::vector<Start>& starts) {
  bool has_numbers = false;
  for (std::size_t i = 0; i < starts.size() && !is_time(starts[i].cells.front()); ++i) {
    const Cells& cells = starts[i].cells;
    has_numbers = has_numbers || std::ranges::any_of(cells, looks_numeric);
    if (std::ranges::none_of(cells, is_time) && std::ranges::any_of(starts[i].following, is_time) &&
        (!has_numbers || std::ranges::any_of(cells, names_time))) {
      // A row with a mistake may stand between the header and the first good one.
      const bool is_named_above = i > 0 && std::ranges::none_of(cells, names_time) &&
                                  starts[i - 1].cells.size() == cells.size() &&
                                  std::ranges::any_of(starts[i - 1].cells, names_time);
      return is_named_above ? i - 1 : i;
    }
  }
  return std::ranges::any_of(starts.front().cells, looks_numeric) ? std::nullopt
                                                                  : std::optional<std::size_t>(0);
}

}  // namespace

TraceTable::TraceTable(std::string_view text) {
  const std::vector<Start> starts = starts_of(text);
  if (starts.empty()) {
    return;
  }
  const auto header = header_among(starts);
  lines_ = starts[header.value_or(0)].lines;
  if (header) {
    header_ = starts[*header].cells;
    lines_.next();
  }
}

std::optional<Cells> TraceTable::next() {
  for (auto line = next_row(lines_); line; line = next_row(lines_)) {
    number_ = line->number;
    if (line->cells != header_) {  // Files that were joined repeat their header.
      return std::move(line->cells);
    }
  }
  return std::nullopt;
}

bool TraceTable::ends_in_quotes() const { return !strip_blanks(lines_.rest()).empty(); }

bool is_total(const Cells& row, const Cells& first_row) {
  constexpr std::array<std::string_view, 4> kTotals{"total", "totals", "subtotal", "grand total"};
  constexpr std::array<std::string_view, 4> kOthers{"sum", "average", "mean", "count"};
  if (row.front().empty() || std::isalpha(static_cast<unsigned char>(row.front()[0])) == 0) {
    return false;
  }
  const std::string label = ascii_lower(row.front().substr(0, row.front().find(':')));
  return std::ranges::count(kTotals, label) > 0 ||
         (std::ranges::count(kOthers, label) > 0 &&
          first_row.front().find_first_of("0123456789") == 0);
}

std::vector<Cells> sample_of(TraceTable table) {
  constexpr std::size_t kSampleRows = 200;
  std::vector<Cells> rows;
  for (auto row = table.next(); row && rows.size() < kSampleRows; row = table.next()) {
    if (rows.empty() || !is_total(*row, rows.front())) {
      rows.push_back(*std::move(row));
    }
  }
  return rows;
}

}  // namespace raftperf::run
