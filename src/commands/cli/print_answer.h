// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <string>

#include "analysis/findings.h"
#include "cli/command.h"
#include "cli/options.h"
#include "conclude/conclusion.h"
#include "experiment/sweep/folder.h"
#include "plan/plan.h"
#include "report/printed.h"

namespace raftperf::cli {

/// Ends a command that has measured several rates: prints how much load each system of the folder
/// carries, writes the page on it there, and says what to type next. `problems` has the systems
/// that could not be measured, and why. The exit status, by the findings of the
/// folder's runs and `of_command`. `arguments` has `system_words` by the name of each system.
int print_answer(const Place& place, const sweep::SweepFolder& folder,
                 const analysis::Target& target, Output output, report::Detail detail,
                 const std::map<std::string, std::string>& problems,
                 const conclude::Statements& of_command,
                 const std::map<std::string, std::string>& arguments);

/// Writes the figures of the searches in `answer` beside their trials, so that they outlast a later
/// change of the method. A failure is printed, and added to its statements.
void store_figures(const sweep::SweepFolder& folder, analysis::Answer& answer);

inline report::Format format_of(Output output) {
  return output == Output::kMarkdown ? report::Format::kMarkdown : report::Format::kText;
}

}  // namespace raftperf::cli
