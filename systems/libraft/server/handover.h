// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "net/socket.h"
#include "systems/libraft/server/raft_node.h"

namespace raftperf::libraft {

/// Transfers leadership from a node that is about to stop to the next one that is up. A candidate
/// may be paused or far behind, so each but the last gets only half of the time that remains.
class Handover {
 public:
  static constexpr std::uint64_t kPollMs = 20;

  Handover(RaftNode& node, const Options& options, const Events& events)
      : node_(node),
        options_(options),
        events_(events),
        deadline_(std::chrono::steady_clock::now() + options.drain_timeout) {}

  /// Returns true once another node leads, none is left, or the drain timeout has passed.
  bool poll() {
    if (const wire::NodeStatus status = node_.status();
        status.role == wire::Role::kFollower && status.leader != wire::kNoNode) {
      events_.emit("handed_over", {{"to", status.leader}});
      return true;
    }
    const std::size_t count = options_.nodes.size();
    for (; step_ < count && std::chrono::steady_clock::now() < deadline_; ++step_, until_.reset()) {
      const auto now = std::chrono::steady_clock::now();
      until_ = until_.value_or(step_ + 1 < count ? now + (deadline_ - now) / 2 : deadline_);
      const std::size_t to = (static_cast<std::size_t>(options_.node) + step_) % count;
      if (now < *until_ && net::connect_to(options_.nodes[to], kConnectTimeout) &&
          node_.transfer(static_cast<std::int32_t>(to)) != RAFT_BADID) {
        return false;  // A transfer is also refused while one is under way.
      }
    }
    return true;
  }

 private:
  static constexpr std::chrono::milliseconds kConnectTimeout{500};

  RaftNode& node_;
  const Options& options_;
  const Events& events_;
  std::chrono::steady_clock::time_point deadline_;
  /// The current candidate's deadline.
  std::optional<std::chrono::steady_clock::time_point> until_;
  std::size_t step_ = 1;  ///< The candidate's distance from this node in the list of nodes.
};

}  // namespace raftperf::libraft
