// SPDX-License-Identifier: Apache-2.0
//
// How a node's process ended, as its supervisor reports it.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>

namespace raftperf::cluster {

/// All members are empty if the supervisor was killed.
struct NodeExit {
  std::optional<int> status{};
  std::optional<int> signal{};
  /// One of the node's ports that another program holds, so that the node could not listen on it.
  std::optional<int> taken_port{};

  /// Whether it died of a signal, also behind a shell, or of a panic in Rust. Other statuses are
  /// ambiguous: Go has status 2 both for a panic and for an unknown flag.
  [[nodiscard]] bool is_crash() const noexcept {
    constexpr int kRustPanic = 101;
    constexpr int kShellsSignalBase = 128;
    constexpr int kSignalMax = 64;
    return signal || status == kRustPanic ||
           (status > kShellsSignalBase && status <= kShellsSignalBase + kSignalMax);
  }
};

nlohmann::json to_json(const NodeExit& exit);
/// Ignores other members, and anything but an object.
NodeExit node_exit_from(const nlohmann::json& json);

}  // namespace raftperf::cluster
