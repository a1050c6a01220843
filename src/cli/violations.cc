// SPDX-License-Identifier: Apache-2.0
#include "cli/violations.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/escape.h"
#include "cli/command.h"

namespace raftperf::cli {

std::size_t count_violations(const std::vector<analysis::SweepRow>& rows) {
  return static_cast<std::size_t>(std::ranges::count_if(rows, &analysis::SweepRow::is_violation));
}

int status_of(const std::vector<analysis::SweepRow>& rows) {
  return count_violations(rows) > 0 ? kInvalid : kDone;
}

std::vector<std::string> violation_lines(const std::vector<analysis::SweepRow>& rows) {
  std::vector<std::string> lines;
  for (const analysis::SweepRow& row : rows) {
    if (row.is_violation()) {
      lines.push_back(printable_text(fmt::format(
          "SAFETY VIOLATED: {}{}{}", row.system, row.folder.empty() ? "" : " (" + row.folder + ")",
          row.safety_detail.empty() ? "" : ": " + row.safety_detail)));
    }
  }
  return lines;
}

void print_violations(std::FILE* stream, const std::vector<analysis::SweepRow>& rows) {
  for (const std::string& line : violation_lines(rows)) {
    say(stream, "{}\n", line);
  }
}

}  // namespace raftperf::cli
