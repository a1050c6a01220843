// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "net/socket.h"

namespace raftperf::braft_server {

enum class ReadMode : std::uint8_t { kLog, kLease };

/// What the server was told on its command line, checked.
struct Options {
  static constexpr std::uint64_t kFounder = ~std::uint64_t{0};

  std::uint32_t node = 0;
  std::vector<net::Endpoint> nodes;  ///< Where each node listens, for peers and clients.
  std::size_t founders = 0;          ///< The first of `nodes`, which are the first members; 0: all.
  std::uint64_t join_as = kFounder;  ///< The id of this node as a new member.
  std::string directory;
  bool log_on_disk = false;
  bool sync = false;  ///< Each append is on the medium before it counts.
  std::chrono::milliseconds election_timeout{1000};
  std::chrono::milliseconds snapshot_interval{30'000};  ///< 0: none.
  std::uint64_t snapshot_threshold = 100'000;           ///< Entries between two; 0: no limit.
  ReadMode read_mode = ReadMode::kLog;
  std::chrono::nanoseconds apply_time{0};
  std::uint32_t pending_max = 4096;
  std::chrono::milliseconds drain_timeout{2000};
  std::uint64_t keys_max = 1U << 24U;  ///< Beyond it a write of a new register is refused.
  std::uint64_t run_token = 0;
  std::map<std::string, std::string> flags;  ///< Of braft and brpc, by their own names.
};

/// What the command line asks for: a server, or to print something and stop.
struct CommandLine {
  std::optional<Options> options;
  int exit_code = 0;  ///< Where there are no options.
};

/// Prints help to stdout, or one line about a mistake to stderr.
CommandLine parse_command_line(int argc, const char* const* argv);

}  // namespace raftperf::braft_server
