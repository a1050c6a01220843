// SPDX-License-Identifier: Apache-2.0
//
// What other programs read and write: the shell's words, settings, logs.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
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

/// A field that is a whole number from 0, as such or as decimal text; nothing if it is neither.
std::optional<std::uint64_t> whole_number(const nlohmann::json& json, const char* field);

/// The last line of a text that holds anything; for the message of an error.
std::string last_line(std::string_view text);

/// The last lines of a log, each indented and on a line of its own; a note if it is
/// empty. Reads at most 8 KiB.
std::string log_tail(const std::filesystem::path& log, int lines);

/// A line {"event":"ready","run_token":...} in the log of a server.
struct ReadyLine {
  std::optional<std::uint64_t> run_token;
  std::string notice;  ///< What a user of this node must know; "" if nothing.
};

/// The first one from `offset` on, if it is there by now: what stands before is of an earlier
/// process.
std::optional<ReadyLine> find_ready_line(const std::filesystem::path& log, std::uint64_t offset);

/// What a server said, as it may stand in a record and on a terminal: valid UTF-8 on one line. A
/// blank replaces each control character, and each byte that is no UTF-8.
std::string printable(std::string_view foreign);

/// The beginning of an answer, as above. The beginning of a web page would tell nobody anything.
std::string beginning_of(std::string_view body);

/// The rest of the line after `name`; empty if there is none.
std::string_view value_after(std::string_view text, std::string_view name);

/// The same as a number; 0 if it is none.
std::uint64_t number_after(std::string_view text, std::string_view name, int base = 10);

}  // namespace raftperf::cluster
