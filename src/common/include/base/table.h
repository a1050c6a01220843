// SPDX-License-Identifier: Apache-2.0
//
// A table before it has a form: the terminal shows it as text, a report's page as HTML.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace raftperf {

enum class Align : std::uint8_t { kText, kNumber };

struct Column {
  std::string title;
  Align align = Align::kNumber;
  std::size_t width = 0;  ///< At least, in characters: for rows that are printed one by one.
};

/// What a cell is worth to the reader. The text says it too: colour is never alone.
enum class Tone : std::uint8_t { kPlain, kStrong, kGood, kDoubt, kBad, kQuiet };

struct Cell {
  Cell(std::string words, Tone how = Tone::kPlain)  // NOLINT: implicit on purpose
      : text(std::move(words)), tone(how) {}
  Cell(const char* words) : text(words) {}  // NOLINT: implicit on purpose

  std::string text;
  Tone tone = Tone::kPlain;
  // What a page draws beside the text.
  std::string colour{};  ///< Of a dot, as CSS has it.
  double share = 0;      ///< Length of a bar, from 0 to 1.
};

struct Table {
  std::vector<Column> columns;
  /// Each as long as `columns`, or a single cell: a heading for the rows below it.
  std::vector<std::vector<Cell>> rows;
  /// Hundreds of rows say nothing on a terminal.
  enum class Place : std::uint8_t { kEverywhere, kPageOnly } place = Place::kEverywhere;
};

/// The table for a terminal: as wide as its cells need, two blanks between them, a line for the
/// titles unless all are empty. Where it then fits into 80 columns, a long text in the first column
/// stands on a line of its own.
std::string to_text(const Table& table);

/// The table as Markdown. Cells may hold anything.
std::string to_markdown(const Table& table);

/// The rows alone, for a table whose titles stand already.
std::string rows_text(const Table& table);

}  // namespace raftperf
