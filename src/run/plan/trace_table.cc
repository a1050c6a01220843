// SPDX-License-Identifier: Apache-2.0
#include "plan/trace_table.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <string>
#include <vector>

#include "base/collections.h"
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
  return text.starts_with('#') && std::ranges::none_of(kErrors, [text](std::string_view error) {
           return text.starts_with(error);
         });
}

/// In a list, a comment may follow the value. In a table, '#' is part of a cell.
std::string_view without_comment(std::string_view line) {
  const std::size_t mark = line.find('#');
  const std::string_view value = strip_blanks(line.substr(0, mark));
  return mark == std::string_view::npos || is_timestamp(std::string(value)) ? value
                                                                            : strip_blanks(line);
}

/// The next line that is no comment, with its cells cleaned.
std::optional<analysis::CsvLine> next_row(analysis::CsvLines& lines) {
  auto line = lines.next();
  while (line && is_comment(strip_blanks(line->cells.front()))) {
    line = lines.next();
  }
  if (line) {
    for (std::string& cell : line->cells) {
      const std::string_view clean =
          lines.separator() == kNoSeparator ? without_comment(cell) : strip_blanks(cell);
      if (clean.size() != cell.size()) {
        cell = std::string(clean);
      }
    }
  }
  return line;
}

/// The table that would start at one of the first lines.
struct Start {
  analysis::CsvLines lines;
  Cells cells;                 ///< The cells of that line.
  Cells following;             ///< The cells of the next row; empty if there is none.
  std::string_view comment{};  ///< The last one above it, with its newline.
};

Start start_at(std::string_view text, std::size_t number, std::optional<char> separator) {
  const std::string_view first = without_comment(text.substr(0, text.find('\n')));
  analysis::CsvLines lines(text, number);
  lines.set_separator(separator.value_or(lines.separator()));
  if (first.find(lines.separator()) == std::string_view::npos) {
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
  std::string_view comment;
  for (std::size_t number = 1; !text.empty() && starts.size() <= kTitleLinesMax; ++number) {
    const std::string_view line = text.substr(0, text.find('\n'));
    if (line.starts_with("sep=") && line.size() > 4) {  // A spreadsheet's hint for itself.
      separator = line[4];
    } else if (is_comment(strip_blanks(line.substr(line.starts_with('"') ? 1 : 0)))) {
      comment = text.substr(0, line.size() + 1);
    } else if (strip_blanks(line).find_first_not_of(",;|\t \"") != std::string_view::npos) {
      starts.push_back(start_at(text, number, separator));
      starts.back().comment = comment;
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

/// The first row of several columns, if only titles of one cell stand above it. A name of times is
/// no title but the header of a list, in which a comma is then a decimal mark.
std::optional<std::size_t> row_below_titles(const std::vector<Start>& starts) {
  const auto row = std::ranges::find_if(starts, [](const Start& each) {
    return each.cells.size() > 1 || is_time(each.cells.front()) || names_time(each.cells.front());
  });
  return row != starts.begin() && row != starts.end() && row->cells.size() > 1 &&
                 std::ranges::any_of(row->cells, is_time)
             ? std::optional(static_cast<std::size_t>(row - starts.begin()))
             : std::nullopt;
}

/// A header may begin with '#', as in "# of requests,time", and then looks like a comment.
Cells header_in_comment(const Start& first_row) {
  analysis::CsvLines lines(first_row.comment);
  lines.set_separator(first_row.lines.separator());
  Cells cells = lines.next().value_or(analysis::CsvLine()).cells;
  for (std::string& cell : cells) {
    cell = std::string(strip_blanks(cell));
  }
  const bool fits = cells.size() > 1 && cells.size() == first_row.cells.size() &&
                    std::ranges::none_of(cells, looks_numeric);
  return fits ? cells : Cells();
}

}  // namespace

TraceTable::TraceTable(std::string_view text) {
  const std::vector<Start> starts = starts_of(text);
  if (starts.empty()) {
    return;
  }
  const auto header = header_among(starts);
  const bool is_table = header && starts[*header].cells.size() > 1;
  const auto first_row = is_table ? std::nullopt : row_below_titles(starts);
  const Start& start = starts[first_row.value_or(header.value_or(0))];
  const bool has_header = header && !first_row;
  lines_ = start.lines;
  header_ = has_header ? start.cells : header_in_comment(start);
  if (has_header) {
    lines_.next();
  }
  const Cells& row = has_header ? start.following : start.cells;
  starts_with_number_ = !row.empty() && looks_numeric(row.front());
}

std::optional<Cells> TraceTable::next() {
  for (auto line = next_row(lines_); line; line = next_row(lines_)) {
    number_ = line->number;
    Cells& row = line->cells;
    if (row == header_) {  // Files that were joined repeat their header.
      continue;
    }
    if (filtered_ &&
        (*filtered_ >= row.size() || !contains(kept_values_, ascii_lower(row[*filtered_])))) {
      continue;
    }
    if (filtered_ != 0U && is_total(row)) {
      has_skipped_totals_ = true;
      continue;
    }
    return std::move(row);
  }
  return std::nullopt;
}

void TraceTable::keep_rows_with(std::size_t column, const Cells& values) {
  filtered_ = column;
  kept_values_ = values;
  std::ranges::transform(values, kept_values_.begin(), ascii_lower);
}

Result<void> TraceTable::check_end(Refuser& refuse) const {
  if (strip_blanks(lines_.rest()).empty()) {
    return {};
  }
  return refuse({.problem = "a quote after line " + std::to_string(number_) + " is not closed",
                 .needs_all_rows = true});
}

/// In a column of words, "sum" may be an operation.
bool TraceTable::is_total(const Cells& row) const {
  constexpr std::array<std::string_view, 4> kTotals{"total", "totals", "subtotal", "grand total"};
  constexpr std::array<std::string_view, 4> kOthers{"sum", "average", "mean", "count"};
  if (row.front().empty() || std::isalpha(static_cast<unsigned char>(row.front()[0])) == 0) {
    return false;
  }
  const std::string label = ascii_lower(row.front().substr(0, row.front().find(':')));
  return contains(kTotals, label) || (starts_with_number_ && contains(kOthers, label));
}

std::vector<Cells> sample_of(TraceTable table) {
  constexpr std::size_t kSampleRows = 200;
  std::vector<Cells> rows;
  for (auto row = table.next(); row && rows.size() < kSampleRows; row = table.next()) {
    rows.push_back(*std::move(row));
  }
  return rows;
}

}  // namespace raftperf::run
