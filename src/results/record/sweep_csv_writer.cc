// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <span>

#include "base/escape.h"
#include "record/sweep_columns.h"

namespace raftperf::analysis {
namespace {

using namespace sweep_columns;

/// Whole us where it is one, else as many decimals as it takes.
std::string micros_cell(std::int64_t ns) {
  std::string cell = fmt::format("{}.{:03}", ns / 1000, ns % 1000);
  cell.erase(cell.find_last_not_of('0') + 1);
  if (cell.ends_with('.')) {
    cell.pop_back();
  }
  return cell;
}

std::string cell_of(const SweepRow& row, const Member& member) {
  return std::visit(
      [&row](const auto& at) -> std::string {
        if constexpr (std::is_same_v<decltype(at), const Micros&>) {
          const auto& ns = row.*at.member;
          return ns ? micros_cell(*ns) : "";
        } else if constexpr (std::is_same_v<decltype(at), std::string SweepRow::*const&>) {
          return csv_field(guard_formula(row.*at));
        } else if constexpr (std::is_same_v<decltype(at), const Listing&>) {
          return csv_field(guard_formula(at.get(row)));
        } else if constexpr (std::is_same_v<decltype(at), const Word&>) {
          return std::string(at.get(row));
        } else {
          const auto& value = row.*at;
          return value && std::isfinite(*value) ? fmt::format("{}", *value) : "";
        }
      },
      member);
}

std::string header_line(std::span<const Column> columns) {
  std::string line;
  for (const Column& column : columns) {
    line += fmt::format("{}{}", line.empty() ? "" : ",", column.name);
  }
  return line + '\n';
}

std::string row_line(const SweepRow& row, std::span<const Column> columns) {
  std::string line = cell_of(row, columns.front().member);
  for (const Column& column : columns.subspan(1)) {
    line += ',' + cell_of(row, column.member);
  }
  return line + '\n';
}

}  // namespace

std::string sweep_csv_header() { return header_line(std::span(kColumns).first(kWritten)); }

std::string sweep_csv_line(const SweepRow& row) {
  return row_line(row, std::span(kColumns).first(kWritten));
}

std::string sweep_csv(const std::vector<SweepRow>& rows) {
  const bool needs_all = std::ranges::any_of(rows, [](const SweepRow& row) {
    return std::ranges::any_of(std::span(kColumns).subspan(kWritten), [&](const Column& column) {
      return !cell_of(row, column.member).empty();
    });
  });
  const auto columns = std::span(kColumns).first(needs_all ? kColumns.size() : kWritten);
  std::string text = header_line(columns);
  for (const SweepRow& row : rows) {
    text += row_line(row, columns);
  }
  return text;
}

}  // namespace raftperf::analysis
