// SPDX-License-Identifier: Apache-2.0
//
// The top of a failure's page: what each node did, its stack, and the merged logs.
#include "report/failure_section.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <sstream>

#include "base/escape.h"
#include "base/files.h"
#include "report/sections.h"

namespace raftperf::report {
namespace {

Blocks merged_log(const RunInput& run) {
  const auto text = read_file(run.folder / record::kMergedLogFile);
  MergedLog log{.lines = {},
                .focus_s = record::failure_time_s(run.record),
                .focus_label = run.row.is_violation() ? "the violation" : "the failure"};
  std::istringstream lines(text ? *text : "");
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    MergedLog::Line dated;
    if (words >> dated.at_s >> std::ws && words.ignore(std::ssize(std::string_view("node"))) &&
        words >> dated.node && dated.node >= 0 && std::getline(words.ignore(), dated.text)) {
      log.lines.push_back(std::move(dated));
    }
  }
  if (log.lines.empty()) {
    return {};
  }
  std::ranges::stable_sort(log.lines, {}, &MergedLog::Line::at_s);
  return {{Paragraph("The nodes' logs around the failure, by the second of the run in which each "
                     "line was written.")},
          {std::move(log)}};
}

Blocks stack_traces(const RunInput& run) {
  constexpr std::size_t kStackLinesMax = 400;
  Blocks blocks;
  for (const record::EvidenceRecord& evidence : run.record.evidence) {
    const auto text =
        evidence.stack.empty()
            ? Error{}
            : read_file(run.folder / "logs" / std::filesystem::path(evidence.stack).filename());
    Excerpt stack{.title = evidence.stack, .lines = {}};
    std::istringstream lines(text ? *text : "");
    for (std::string line; stack.lines.size() < kStackLinesMax && std::getline(lines, line);) {
      stack.lines.push_back(printable_text(line));
    }
    if (!stack.lines.empty()) {
      blocks.push_back({std::move(stack), fmt::format("Stack trace of node{}", evidence.node)});
    }
  }
  return blocks;
}

}  // namespace

Blocks evidence_lines(const record::RunRecord& record) {
  std::vector<std::string> stacks;
  std::string directory;
  bool has_core = false;
  std::map<std::string, std::vector<int>> left_out;
  for (const record::EvidenceRecord& evidence : record.evidence) {
    if (!evidence.stack.empty()) {
      stacks.push_back(evidence.stack);
    }
    if (!evidence.directory.empty()) {
      directory = std::filesystem::path(evidence.directory).parent_path();
    }
    has_core = has_core || evidence.has_core;
    for (const std::string& what : evidence.left_out) {
      left_out[what].push_back(evidence.node);
    }
  }
  std::vector<std::string> lines{
      stacks.empty() ? "" : fmt::format("stack traces: {}", fmt::join(stacks, ", ")),
      directory.empty()
          ? ""
          : fmt::format("private data{}: {}", has_core ? " and core" : "", directory)};
  for (const auto& [what, nodes] : left_out) {
    lines.push_back(fmt::format("left out of node{}: {}", fmt::join(nodes, ","), what));
  }
  std::ranges::transform(lines, lines.begin(), printable_text);
  return fields("evidence", lines);
}

Section failures_section(const Subject& subject) {
  constexpr std::size_t kFailedRunsMax = 10;
  constexpr std::size_t kMergedLogsMax = 3;  // Each adds about a megabyte.
  Section section{.title = "Failures", .id = "failures"};
  const bool is_alone = subject.inputs.rows.size() == 1;
  std::size_t shown = 0;
  for (const RunInput& run : subject.inputs.runs) {
    if ((run.record.failures.empty() && !run.row.is_violation()) || ++shown > kFailedRunsMax) {
      continue;
    }
    const std::string where =
        is_alone ? "" : fmt::format("{}, run {}: ", run.row.system, run.row.folder);
    if (!is_alone && run.row.is_violation()) {
      section.add(Excerpt{.title = where + run.record.safety.detail, .lines = {}});
    }
    for (const record::FailureRecord& failure : run.record.failures) {
      section.add(Excerpt{.title = where + failure.detail, .lines = failure.log});
    }
    section.blocks += lane_figures(run) + stack_traces(run);
    section.blocks += shown <= kMergedLogsMax ? merged_log(run) : Blocks();
    for (const std::filesystem::path& log : entries_of(run.folder / "logs")) {
      section.add(Link{.label = log.filename().string(), .file = log});
    }
  }
  return section;
}

}  // namespace raftperf::report
