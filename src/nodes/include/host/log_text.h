// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

namespace raftperf::cluster {

/// The last line of a text that holds anything; for the message of an error.
std::string last_line(std::string_view text);

/// The last lines of a log, each indented and on a line of its own; a note if it is
/// empty. Reads at most 8 KiB.
std::string log_tail(const std::filesystem::path& log, int lines);

/// The same, after the first `first` lines: a program that rejects its arguments says why before
/// it prints its help.
std::string log_head_and_tail(const std::filesystem::path& log, int first, int last);

/// A line {"event":"ready","run_token":...} in the log of a server.
struct ReadyLine {
  std::optional<std::uint64_t> run_token;
  std::string notice;  ///< What a user of this node must know; "" if nothing.
};

/// The first one from `offset` on, if it is there by now: what stands before is of an earlier
/// process.
std::optional<ReadyLine> find_ready_line(const std::filesystem::path& log, std::uint64_t offset);

}  // namespace raftperf::cluster
