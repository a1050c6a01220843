// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "analysis/findings.h"
#include "cli/command.h"
#include "report/document.h"

namespace raftperf::cli {

/// Holds the scripts and fonts that a page embeds.
std::filesystem::path page_folder(const Place& place);

/// Whether writing a page there would destroy anything but an earlier report.
bool holds_other_file(const std::filesystem::path& path);

struct WrittenReport {
  std::string text;
  int status = kDone;
};

using TargetOf = std::function<analysis::Target(std::span<const analysis::SweepRow>)>;

/// Writes the page on everything under `paths` and returns what the terminal shows of it.
Result<WrittenReport> write_report(const Place& place,
                                   const std::vector<std::filesystem::path>& paths,
                                   const std::filesystem::path& output,
                                   const TargetOf& target_of_rows,
                                   double bound = analysis::kP99OverP50Max);

/// Reads a study with one experiment for each path, and gives each figure (chart) its file name.
Result<report::Document> read_study(const std::vector<std::filesystem::path>& paths,
                                    const TargetOf& target_of_rows, double bound);

}  // namespace raftperf::cli
