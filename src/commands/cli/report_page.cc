// SPDX-License-Identifier: Apache-2.0
#include "cli/report_page.h"

#include <fmt/format.h>

#include <fstream>

#include "base/files.h"
#include "base/text_input.h"
#include "base/units.h"
#include "host/shell_text.h"
#include "report/explanation.h"
#include "report/figure_names.h"
#include "report/markdown_page.h"
#include "report/printed.h"
#include "report/report.h"
#include "report/study.h"

namespace raftperf::cli {
namespace {

namespace fs = std::filesystem;

/// The command line that makes the same page.
std::string command_of(const std::vector<fs::path>& paths, const fs::path& output,
                       const analysis::Target& target, double bound) {
  std::vector<std::string> words{"raftperf", "report"};
  for (const fs::path& path : paths) {
    words.push_back(path.string());
  }
  for (std::size_t i = 0; i < analysis::kTargetPercentiles.size(); ++i) {
    if (const auto& [name, limit] = analysis::kTargetPercentiles.at(i); target.given[i]) {
      words.insert(words.end(), {fmt::format("--{}", name),
                                 format_duration(std::chrono::nanoseconds{*(target.*limit)})});
    }
  }
  record::PartLatencies parts;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    parts.at(i) = target.gives_part(i) ? target.p99_of_max_ns.at(i) : std::nullopt;
  }
  if (parts != record::PartLatencies()) {
    words.insert(words.end(), {"--p99-of", record::to_text(parts)});
  }
  if (bound != analysis::kP99OverP50Max) {
    words.insert(words.end(), {"--bound", fmt::format("{:g}", bound)});
  }
  words.insert(words.end(), {"-o", output.string()});
  return cluster::command_line(words);
}

}  // namespace

fs::path page_folder(const Place& place) { return place.build / "report-page"; }

bool holds_other_file(const fs::path& path) {
  std::error_code ignored;
  const bool is_descriptor =
      path.parent_path() == "/dev" || fs::equivalent(path.parent_path(), "/dev/fd", ignored);
  if (is_descriptor || !fs::is_regular_file(path, ignored) || fs::is_empty(path, ignored)) {
    return false;
  }
  std::string head(kMebibyte, '\0');
  std::ifstream(path, std::ios::binary).read(head.data(), std::ssize(head));
  if (head.starts_with(report::kMarkdownMark)) {
    return false;
  }
  // Every release starts its page with this embedded font.
  return !head.starts_with("<!doctype html>") ||
         head.find("<style>\n@font-face{font-family:\"Source Sans 3\"") == std::string::npos;
}

Result<WrittenReport> write_report(const Place& place, const std::vector<fs::path>& paths,
                                   const fs::path& output, const TargetOf& target_of_rows,
                                   double bound) {
  TRY_ASSIGN(const auto explained, report::stored_explanation(paths));
  TRY_ASSIGN(const auto inputs, explained ? report::Inputs() : report::read_inputs(paths));
  const analysis::Target target = target_of_rows(inputs.rows);
  report::Document document =
      explained ? explanation_document(*explained) : report::make_report(inputs, target, bound);
  name_figures(document);
  document.directory = output.parent_path();
  document.command = command_of(paths, output, target, bound);
  TRY_ASSIGN(const auto page, report::html_page(document, page_folder(place)));
  TRY(write_file(output, page));
  return WrittenReport{.text = report::text_page(document), .status = document.status};
}

Result<report::Document> read_study(const std::vector<fs::path>& paths,
                                    const TargetOf& target_of_rows, double bound) {
  TRY_ASSIGN(const auto explained, report::stored_explanation(paths));
  if (explained) {
    report::Document document = explanation_document(*explained);
    name_figures(document);
    return document;
  }
  std::vector<report::Experiment> experiments;
  for (const fs::path& path : paths) {
    TRY_ASSIGN(auto inputs, report::read_inputs({path}));
    // The document is read elsewhere, so it names no directory above the experiment.
    const fs::path whole = fs::absolute(path).lexically_normal();
    const fs::path own = whole.has_filename() ? whole : whole.parent_path();
    for (std::string& line : inputs.left_out) {
      if (line.starts_with(path.string())) {
        line.replace(0, path.string().size(),
                     own.filename().string() + (path.has_filename() ? "" : "/"));
      }
    }
    const analysis::Target target = target_of_rows(inputs.rows);
    experiments.push_back({.name = own.filename(), .inputs = std::move(inputs), .target = target});
  }
  report::Document study = report::make_study(experiments, bound);
  name_figures(study);
  return study;
}

}  // namespace raftperf::cli
