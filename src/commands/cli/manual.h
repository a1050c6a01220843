// SPDX-License-Identifier: Apache-2.0
//
// What a shell and `man` know of the tool. Both ask the parser, which has every command and option.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/command.h"

namespace raftperf::cli {

/// The manual page as troff source, for `man`.
std::string manual_page(const Arguments& app, std::string_view version);

/// The same as Markdown: docs/COMMANDS.md.
std::string command_reference(const Arguments& app);

/// What may stand for the last word of `line`, which is a command line as far as it is typed: a
/// command, an option, a system or one of an option's words. Empty where the shell knows better, as
/// with files.
std::vector<std::string> completions(const Arguments& app, const Place& place,
                                     std::string_view line);

}  // namespace raftperf::cli
