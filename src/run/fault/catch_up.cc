// SPDX-License-Identifier: Apache-2.0
#include "fault/catch_up.h"

#include <algorithm>
#include <utility>

namespace raftperf::fault {

CatchUp::CatchUp(Views before, std::vector<int> nodes, std::chrono::steady_clock::time_point healed)
    : nodes_(std::move(nodes)),
      healed_(healed),
      observable_(std::ranges::any_of(before, [](const cluster::NodeView& view) {
        return view.last && view.last->applied_index > 0;
      })) {}

void CatchUp::include(int node) {
  if (std::ranges::count(nodes_, node) == 0) {
    nodes_.push_back(node);
  }
}

bool CatchUp::is_done(Views views) {
  const auto status_of = [&](int node) -> const cluster::NodeStatus* {
    const cluster::NodeView& view = views[static_cast<std::size_t>(node)];
    return view.last && view.asked > healed_ ? &*view.last : nullptr;
  };
  const int leader = cluster::decide_leader(views).leader;
  const auto* leading = leader < 0 ? nullptr : status_of(leader);
  if (leading == nullptr) {
    return false;
  }
  const auto leader_asked = views[static_cast<std::size_t>(leader)].asked;
  if (observable_ && goal_ == 0) {
    // A restarted leader may report 0 until its first commit.
    goal_ = std::max(leading->commit_index, leading->applied_index);
    goal_set_ = leader_asked;
    if (goal_ == 0) {
      return false;
    }
  }
  const bool reached = std::ranges::all_of(nodes_, [&](int node) {
    if (views[static_cast<std::size_t>(node)].is_removed()) {
      return true;
    }
    const auto* status = status_of(node);
    return status != nullptr && status->applied_index >= goal_ &&
           (node == leader || status->role == cluster::NodeStatus::Role::kFollower);
  });
  if (reached && observable_ && leader_asked - goal_set_ > std::chrono::seconds(1)) {
    goal_ = std::max({goal_, leading->commit_index, leading->applied_index});
    goal_set_ = leader_asked;
    return false;
  }
  return reached;
}

}  // namespace raftperf::fault
