// SPDX-License-Identifier: Apache-2.0
//
// How a node's process ended, as its supervisor reports it.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace raftperf::cluster {

/// All members are empty if the supervisor was killed.
struct NodeExit {
  std::optional<int> status{};
  std::optional<int> signal{};
  /// One of the node's ports that another program holds, so that the node could not listen on it.
  std::optional<int> taken_port{};
  /// Where the output of this process begins and ends in the node's log.
  std::optional<std::pair<std::uint64_t, std::uint64_t>> log_range{};

  /// The signal that it died of, also behind a shell.
  [[nodiscard]] std::optional<int> fatal_signal() const noexcept;
  /// Whether it died of a signal, or of a panic in Rust. Other statuses are ambiguous: Go has
  /// status 2 both for a panic and for an unknown flag.
  [[nodiscard]] bool is_crash() const noexcept;
  /// Whether a program could choose this to stop at an error: any status, or a signal like SIGABRT.
  [[nodiscard]] bool may_be_deliberate() const noexcept;
  /// Whether it neither ended in order nor had to be killed. In order, Consul exits with 1, and
  /// etcd raises the signal again.
  [[nodiscard]] bool is_crash_after_sigterm() const noexcept;
  /// Like `is_crash_after_sigterm`, for a node that is not needed again and so may end with any
  /// status but a panic's.
  [[nodiscard]] bool is_crash_at_stop() const noexcept;
};

struct NodeEnding {
  int node = 0;
  std::string how;  ///< "exited with status 2"
  NodeExit exit;
};

/// A supervisor's "pid 12 was killed by signal 9 (Killed)" as "was killed by SIGKILL".
std::string manner_of_exit(std::string_view detail);

nlohmann::json to_json(const NodeExit& exit);
/// Ignores other members, and anything but an object.
NodeExit node_exit_from(const nlohmann::json& json);

}  // namespace raftperf::cluster
