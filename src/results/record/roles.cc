// SPDX-License-Identifier: Apache-2.0
#include "record/roles.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "base/text_input.h"
#include "record/csv_lines.h"

namespace raftperf::record {

std::string roles_text(const std::vector<RoleRow>& rows) {
  std::string text = "at_s,node,role,term,commit_index,applied_index\n";
  for (const RoleRow& row : rows) {
    text += fmt::format("{:.4f},{},{},{},{},{}\n", row.at_s, row.node, row.role, row.term,
                        row.commit_index, row.applied_index);
  }
  return text;
}

Result<std::vector<RoleRow>> read_roles(const std::filesystem::path& file) {
  constexpr std::size_t kColumns = 6;
  TRY_ASSIGN(const std::string text, read_text_file(file, kTableLimits));
  analysis::CsvLines lines(text);
  std::vector<RoleRow> rows;
  while (auto line = lines.next()) {
    line->cells.resize(kColumns);
    std::string words;
    for (const std::string& cell : line->cells) {
      words += cell + " ";
    }
    std::ranges::replace(words, ',', '.');  // A spreadsheet may have saved decimal commas.
    if (RoleRow row; std::istringstream(words) >> row.at_s >> row.node >> row.role >> row.term >>
                     row.commit_index >> row.applied_index) {
      rows.push_back(std::move(row));
    }
  }
  std::ranges::stable_sort(rows, {}, &RoleRow::at_s);
  return rows;
}

}  // namespace raftperf::record
