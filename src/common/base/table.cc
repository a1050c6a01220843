// SPDX-License-Identifier: Apache-2.0
#include "base/table.h"

#include <algorithm>
#include <numeric>
#include <string_view>

#include "base/escape.h"

namespace raftperf {
namespace {

constexpr std::size_t kGap = 2;
constexpr std::size_t kTerminal = 80;
/// A text in the first column that is longer may get a line of its own.
constexpr std::size_t kLabel = 13;

using Widths = std::vector<std::size_t>;

/// Characters, not bytes: a micro sign takes two.
std::size_t width(std::string_view text) {
  return static_cast<std::size_t>(std::count_if(
      text.begin(), text.end(), [](char c) { return (static_cast<unsigned char>(c) >> 6) != 2; }));
}

bool is_heading(const std::vector<Cell>& row, const Table& table) {
  return row.size() == 1 && table.columns.size() > 1;
}

/// `label` is the longest text that counts in the first column.
Widths widths_of(const Table& table, std::size_t label) {
  Widths widths;
  for (std::size_t i = 0; i < table.columns.size(); ++i) {
    const Column& column = table.columns[i];
    widths.push_back(std::max(column.width, width(column.title)));
    for (const auto& row : table.rows) {
      const std::size_t cell = is_heading(row, table) ? 0 : width(row[i].text);
      widths[i] = std::max(widths[i], i == 0 && cell > label ? 0 : cell);
    }
  }
  return widths;
}

Widths widths_of(const Table& table) {
  const auto fits = [](const Widths& widths) {
    return std::accumulate(widths.begin(), widths.end(), kGap * (widths.size() - 1)) <= kTerminal;
  };
  Widths widths = widths_of(table, std::string::npos);
  if (!widths.empty() && table.columns.front().align == Align::kText && !fits(widths)) {
    for (std::size_t label = std::min(widths.front(), kTerminal); label >= kLabel; --label) {
      if (Widths narrower = widths_of(table, label); fits(narrower)) {
        return narrower;
      }
    }
  }
  return widths;
}

template <typename TextOf>
std::string line(const Table& table, const Widths& widths, const TextOf& text_of) {
  std::string text;
  for (std::size_t i = 0; i < widths.size(); ++i) {
    std::string cell = printable_text(text_of(i));
    if (i == 0 && width(cell) > widths[0]) {
      text = cell + "\n";
      cell.clear();
    }
    const std::string blanks(widths[i] - width(cell), ' ');
    text += (i == 0 ? "" : std::string(kGap, ' ')) +
            (table.columns[i].align == Align::kNumber ? blanks + cell : cell + blanks);
  }
  text.erase(text.find_last_not_of(" \n") + 1);
  return text + "\n";
}

/// A heading may be wrapped already, so it keeps its line breaks.
std::string printable_lines(std::string_view text) {
  std::string lines;
  for (std::size_t at = 0; at <= text.size();) {
    const std::size_t end = std::min(text.find('\n', at), text.size());
    lines += printable_text(text.substr(at, end - at)) + "\n";
    at = end + 1;
  }
  return lines;
}

}  // namespace

std::string rows_text(const Table& table) {
  const Widths widths = widths_of(table);
  std::string text;
  for (const auto& row : table.rows) {
    text += is_heading(row, table)
                ? printable_lines(row.front().text)
                : line(table, widths, [&row](std::size_t i) { return row[i].text; });
  }
  return text;
}

std::string to_text(const Table& table) {
  const bool titled = std::any_of(table.columns.begin(), table.columns.end(),
                                  [](const Column& column) { return !column.title.empty(); });
  return (titled ? line(table, widths_of(table),
                        [&table](std::size_t i) { return table.columns[i].title; })
                 : "") +
         rows_text(table);
}

std::string to_markdown(const Table& table) {
  const auto add_row = [&table](std::string& text, const auto& text_of) {
    for (std::size_t i = 0; i < table.columns.size(); ++i) {
      text += "| " + markdown_text(text_of(i)) + " ";
    }
    text += "|\n";
  };
  std::string text;
  add_row(text, [&table](std::size_t i) { return table.columns[i].title; });
  add_row(text, [&table](std::size_t i) {
    return std::string(table.columns[i].align == Align::kNumber ? "---:" : "---");
  });
  for (const auto& row : table.rows) {
    add_row(text, [&row](std::size_t i) { return i < row.size() ? row[i].text : std::string(); });
  }
  return text;
}

}  // namespace raftperf
