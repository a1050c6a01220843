// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <cmath>

#include "base/collections.h"
#include "base/escape.h"
#include "base/text_input.h"
#include "base/units.h"
#include "record/csv_lines.h"
#include "record/number_style.h"
#include "record/secrets.h"
#include "record/stored_stall_cause.h"
#include "record/sweep_columns.h"

namespace raftperf::analysis {
namespace {

using namespace sweep_columns;
using Words = std::initializer_list<std::string_view>;

constexpr std::size_t kRowsMax = 50'000;
constexpr std::size_t kTitleLinesMax = 20;

/// Lower case, with underscores for spaces and hyphens.
std::string folded(std::string_view text) {
  std::string word(strip_blanks(text));
  for (char& c : word) {
    c = c == ' ' || c == '-' ? '_' : static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  }
  return word;
}

bool is_one_of(std::string_view word, Words words) {
  return std::find(words.begin(), words.end(), word) != words.end();
}

/// How R, databases and spreadsheets write a missing value.
bool is_absent(std::string_view cell) {
  return cell.empty() || is_one_of(cell, {"NA", "N/A", "n/a", "#N/A", "NULL", "null", "-"});
}

/// "Total", and "etcd Total" as spreadsheets label a subtotal.
bool is_summary_label(std::string_view cell) {
  const auto is_summary = [](std::string_view text) {
    std::string word = folded(text);
    std::erase(word, ':');
    return is_one_of(
        word, {"total", "totals", "subtotal", "sum", "average", "mean", "median", "summe", "gesamt",
               "ergebnis", "gesamtergebnis", "mittelwert", "grand_total", "all", "overall"});
  };
  // Without a space, rfind gives npos, and npos + 1 is the start.
  return is_summary(cell.substr(0, cell.find(' '))) || is_summary(cell.substr(cell.rfind(' ') + 1));
}

/// The range keeps every product and ratio of the analysis finite. NaN fails both comparisons.
std::optional<double> parse_number(std::string_view text) {
  const auto value = parse_digits<double>(text);
  return value && !std::signbit(*value) && (*value == 0 || (*value >= 1e-15 && *value <= 1e15))
             ? value
             : std::nullopt;
}

/// False if the text is not a number that this column can hold.
bool take_number(std::string_view text, const Member& member, SweepRow& row) {
  const auto number = parse_number(text);
  if (const auto* count = std::get_if<std::optional<std::uint64_t> SweepRow::*>(&member)) {
    std::optional<std::uint64_t>& value = row.*(*count);
    value = parse_digits<std::uint64_t>(text);
    if (!value && number && *number == std::floor(*number)) {  // 7.0 is a count, too
      value = static_cast<std::uint64_t>(*number);
    }
    return value.has_value();
  }
  if (!number) {
    return false;
  }
  if (const auto* micros = std::get_if<Micros>(&member)) {
    row.*(micros->member) = std::llround(*number * 1000);
  } else {
    row.*std::get<std::optional<double> SweepRow::*>(member) = number;
  }
  return true;
}

/// Replaces `value` with its standard spelling.
Result<void> take_word(std::string_view column, Words words, std::string& value) {
  if (value.empty()) {
    return {};
  }
  for (const std::string_view word : words) {
    if (value == word || folded(value) == folded(word)) {
      value = word;
      return {};
    }
  }
  return Error::invalid("{}: {} is unknown", column, in_quotes(value))
      .advise("use one of {}", fmt::join(words.begin(), words.end(), ", "));
}

/// For each cell of a line, the column that it belongs to; null for one that is not ours.
Result<std::vector<const Column*>> columns_of(const CsvLine& header) {
  if (header.cells.size() > kCsvColumnsMax) {
    return Error::invalid("line {}: more than the limit of {} columns", header.number,
                          kCsvColumnsMax)
        .advise("remove unused ones");
  }
  std::vector<const Column*> columns;
  for (const std::string& cell : header.cells) {
    const auto found =
        std::find_if(kColumns.begin(), kColumns.end(),
                     [name = folded(cell)](const Column& column) { return column.name == name; });
    columns.push_back(found == kColumns.end() ? nullptr : &*found);
    if (columns.back() != nullptr &&
        std::count(columns.begin(), columns.end(), columns.back()) > 1) {
      return Error::invalid("column {} appears twice", columns.back()->name);
    }
  }
  for (std::size_t i = 0; i < kRequired; ++i) {
    if (std::find(columns.begin(), columns.end(), &kColumns[i]) == columns.end()) {
      return Error::invalid("column {} is missing in line {}, which starts with {}",
                            kColumns[i].name, header.number, in_quotes(header.cells.front()));
    }
  }
  return columns;
}

/// What a file is that is none of ours but may well lie beside one, and what to do; empty: a table.
std::string_view other_kind(std::string_view text) {
  struct Kind {
    std::string_view begin;
    std::string_view message;
  };
  constexpr std::array kKinds{
      Kind{"#[", "an HdrHistogram log (.hlog), not a table; pass the run's directory instead"},
      Kind{"Value",
           "a percentile table of HdrHistogram (.hgrm), which lacks the run's conditions; pass the "
           "run's directory instead"},
      Kind{"second,phase,", "a run's timeline, not a table of runs; pass its directory instead"},
      Kind{"PK", "a workbook (.xlsx, .ods) or an archive; save the sheet as CSV"},
      Kind{"{", "JSON, not a table; a record must be named run.json"},
      Kind{"<", "a web page, not a table; pass the results that it was made from"}};
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
  const auto kind = std::find_if(kKinds.begin(), kKinds.end(),
                                 [text](const Kind& each) { return text.starts_with(each.begin); });
  return kind == kKinds.end() ? "" : kind->message;
}

/// The lines from the header on. Without a header below a title, it is the first line.
Result<CsvLines> find_header(std::string_view text) {
  std::optional<char> separator;
  std::optional<CsvLines> incomplete;
  std::string_view rest = text;
  for (std::size_t number = 1; number <= kTitleLinesMax + 1 && !rest.empty(); ++number) {
    if (rest.starts_with("sep=") && rest.size() > 4) {  // a spreadsheet's hint for itself
      separator = rest[4];
    }
    const std::size_t end = std::min(rest.find('\n'), rest.size() - 1);
    const std::string line = folded(rest.substr(0, end));
    const auto names = std::count_if(
        kColumns.begin(), kColumns.begin() + kRequired,
        [&line](const Column& column) { return line.find(column.name) != std::string::npos; });
    CsvLines lines(rest, number);
    lines.set_separator(separator.value_or(lines.separator()));
    if (static_cast<std::size_t>(names) == kRequired) {
      return lines;
    }
    if (names > 2) {
      incomplete = lines;
    }
    rest.remove_prefix(end + 1);
  }
  if (const std::string_view other = other_kind(text); !other.empty()) {
    return Error::invalid(std::string(other));
  }
  return incomplete.value_or(CsvLines(text));
}

/// An upper bound on the rows that is much faster than splitting them into cells.
std::size_t count_filled_lines(const CsvLines& lines) {
  const std::string blank{lines.separator(), '\r', '\n'};
  const std::string_view text = lines.rest();
  std::size_t count = 0;
  for (std::size_t at = text.find_first_not_of(blank); at != std::string_view::npos;
       at = text.find_first_not_of(blank, text.find('\n', at))) {
    ++count;
  }
  return count;
}

/// Only for rows of earlier versions and of other programs. Later ones were redacted with the
/// system definition at hand, which tells a choice from a credential.
void redact_variants(std::vector<SweepRow>& rows) {
  constexpr std::uint64_t kFirstTrustedVersion = 6;
  std::vector<SweepRow*> untrusted;
  std::vector<std::string> variants;
  for (SweepRow& row : rows) {
    if (row.measurement_version.value_or(0) < kFirstTrustedVersion) {
      untrusted.push_back(&row);
      variants.push_back(row.variant);
    }
  }
  variants = record::redact_apart(variants, record::redact_variant);
  for (std::size_t i = 0; i < variants.size(); ++i) {
    untrusted[i]->variant = std::move(variants[i]);
  }
}

/// Reads the lines below the header in two passes, so that only one is in memory at a time.
class BodyReader {
 public:
  BodyReader(const CsvLines& body, CsvLine header, std::vector<const Column*> columns)
      : body_(body),
        header_(std::move(header)),
        columns_(std::move(columns)),
        style_(body.separator()) {}

  Result<SweepTable> read(std::string_view text, bool had_final_newline) {
    const std::size_t count = count_filled_lines(body_);
    if (count > kRowsMax) {
      return Error::invalid("more than the limit of {} rows", kRowsMax).advise("split the table");
    }
    survey();
    SweepTable table{.extra_header = extra_cells(header_)};
    table.rows.reserve(count);
    while (const auto line = body_.next()) {
      if (!had_final_newline && body_.rest().empty() && line->cells.size() < columns_.size()) {
        table.torn = true;
      } else if (is_unlabelled_total(*line, table.rows)) {
        table.skipped.push_back(
            fmt::format("line {}: the sum of the rows above, not a run", line->number));
      } else if (is_annotation(*line)) {
        table.skipped.push_back(
            fmt::format("line {}: {} is a total, a comment or a header, not a run", line->number,
                        in_quotes(line->cells.front())));
      } else if (auto row = row_of(*line)) {
        table.rows.push_back(*std::move(row));
        table.extra_cells.push_back(extra_cells(*line));
      } else {
        return row.failure().prefixed("line {}: ", line->number);
      }
    }
    const std::string_view rest = body_.rest();
    if (!rest.empty() && (had_final_newline || rest.find('\n') + 1 < rest.size())) {
      return Error::invalid("line {}: unterminated quote",
                            line_number_at(text, text.size() - rest.size()));
    }
    table.torn |= !rest.empty();
    redact_variants(table.rows);
    return table;
  }

 private:
  /// Learns the number style.
  void survey() {
    CsvLines lines = body_;
    while (const auto line = lines.next()) {
      if (line->cells.size() < columns_.size() || is_annotation(*line)) {
        continue;
      }
      for (std::size_t i = 0; i < columns_.size(); ++i) {
        if (columns_[i] != nullptr && !line->cells[i].empty() &&
            !std::holds_alternative<Word>(columns_[i]->member) &&
            !std::holds_alternative<Listing>(columns_[i]->member) &&
            !std::holds_alternative<std::string SweepRow::*>(columns_[i]->member)) {
          style_.observe(strip_blanks(line->cells[i]));
        }
      }
    }
  }

  [[nodiscard]] std::string_view cell_of(const CsvLine& line, std::string_view name) const {
    for (std::size_t i = 0; i < std::min(columns_.size(), line.cells.size()); ++i) {
      if (columns_[i] != nullptr && columns_[i]->name == name) {
        return strip_blanks(line.cells[i]);
      }
    }
    return {};
  }

  [[nodiscard]] bool is_annotation(const CsvLine& line) const {
    if (line.cells.size() == 1 || line.cells == header_.cells) {
      return true;
    }
    const std::string_view system = cell_of(line, "system");
    // The label of a subtotal is in the column by which the rows are grouped.
    const bool is_labelled = system.empty() ? std::ranges::any_of(line.cells, is_summary_label) ||
                                                  strip_blanks(line.cells.front()).starts_with('#')
                                            : is_summary_label(system) || system.starts_with('#');
    // A measured run has a start time, whatever its system is called.
    return is_labelled && is_absent(cell_of(line, "start_utc"));
  }

  /// A line without a system whose offered rate is the sum of two or more rows above it.
  [[nodiscard]] bool is_unlabelled_total(const CsvLine& line,
                                         const std::vector<SweepRow>& above) const {
    if (!cell_of(line, "system").empty() || above.size() < 2) {
      return false;
    }
    const auto text = style_.normalize(cell_of(line, "offered_per_s"));
    const auto offered = text ? parse_number(*text) : std::nullopt;
    auto sum =
        sum_of<double>(above, [&](const auto& row) { return row.offered_per_s.value_or(0); });
    return offered && std::abs(*offered - sum) <= 1;
  }

  [[nodiscard]] std::string extra_cells(const CsvLine& line) const {
    std::string cells;
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      if (columns_[i] == nullptr) {
        cells += ',' + csv_field(line.cells[i]);
      }
    }
    return cells;
  }

  Result<void> take(std::string_view cell, const Column& column, SweepRow& row) const {
    if (is_absent(cell) && column.name != "system") {
      return {};
    }
    if (const auto* text = std::get_if<std::string SweepRow::*>(&column.member)) {
      row.*(*text) = unguard_formula(cell);
      return {};
    }
    if (const auto* listing = std::get_if<Listing>(&column.member)) {
      listing->set(row, unguard_formula(cell));
      return {};
    }
    if (const auto* verdict = std::get_if<Word>(&column.member)) {
      std::string word(cell);
      TRY(take_word(column.name, {verdict->words[1], verdict->words[2], verdict->words[3]}, word));
      verdict->set(row, word);
      return {};
    }
    const auto number = style_.normalize(cell);
    if (number && take_number(*number, column.member, row)) {
      return {};
    }
    return Error::invalid("{}: {} {}", column.name, in_quotes(cell),
                          number ? "is not a valid number for this column"
                                 : "can be read in two ways; write it like 1234.5");
  }

  [[nodiscard]] Result<SweepRow> row_of(const CsvLine& line) const {
    // Even an empty surplus cell may mean that an unquoted separator shifted the row.
    if (line.cells.size() != columns_.size()) {
      return Error::invalid("{} cells, but the header has {}", line.cells.size(), columns_.size());
    }
    SweepRow row;
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      if (columns_[i] != nullptr) {
        TRY(take(strip_blanks(line.cells[i]), *columns_[i], row));
      }
    }
    if (row.system.empty()) {
      return Error::invalid("system is empty");
    }
    TRY(take_word("recovery", {"recovered", "degraded", "unavailable"}, row.recovery));
    TRY(take_word("mode", {"open", "closed"}, row.mode));
    TRY(take_word("direction", {"up", "down"}, row.direction));
    derive_safety(row);
    if (row.stall_cause.empty() && row.bottleneck_code == "stalls") {
      row.stall_cause = record::stored_stall_cause(row.bottleneck);
    }
    return row;
  }

  CsvLines body_;
  CsvLine header_;
  std::vector<const Column*> columns_;
  NumberStyle style_;
};

}  // namespace

Result<SweepTable> read_sweep_csv(std::string_view file) {
  TRY_ASSIGN(std::string text, decode_text(std::string(file), kTableLimits));
  const bool had_final_newline = text.ends_with('\n');
  text += had_final_newline ? "" : "\n";
  TRY_ASSIGN(CsvLines lines, find_header(text));
  TRY(check_utf8(text));
  auto header = lines.next();
  if (!header) {
    return Error::invalid("no complete header line");
  }
  TRY_ASSIGN(auto columns, columns_of(*header));
  return BodyReader(lines, *std::move(header), std::move(columns)).read(text, had_final_newline);
}

}  // namespace raftperf::analysis
