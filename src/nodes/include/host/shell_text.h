// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace raftperf::cluster {

/// One word that a POSIX shell reads back as `text`.
std::string shell_word(std::string_view text);

/// Arguments as a line for a shell: ssh hands the remote side nothing else.
std::string command_line(const std::vector<std::string>& arguments);

/// The words of a line as a shell would split it, `~` and quotes included. Nothing is run.
Result<std::vector<std::string>> split_words(const std::string& line);

using Settings = std::map<std::string, std::string, std::less<>>;

/// The lines of a text that are NAME=value; of two with one name the last.
Settings read_settings(const std::string& text);

}  // namespace raftperf::cluster
