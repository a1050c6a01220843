// SPDX-License-Identifier: Apache-2.0
#include "check/replica_progress.h"

namespace raftperf::run {
namespace {

/// Two consecutive statuses of one node.
struct StatusPair {
  const cluster::NodeStatus& before;
  const cluster::NodeStatus& now;

  [[nodiscard]] bool keeps_count() const { return before.operation_count == now.operation_count; }
};

/// Whether both nodes passed through one log index with different counts. The index may keep
/// moving, because other clients write or the probes open sessions.
bool differ_at_one_index(const StatusPair& a, const StatusPair& b) {
  return a.keeps_count() && b.keeps_count() && a.now.operation_count &&
         a.now.operation_count != b.now.operation_count && a.before.applied_index > 0 &&
         a.before.applied_index <= b.now.applied_index &&
         b.before.applied_index <= a.now.applied_index;
}

}  // namespace

void ReplicaProgress::observe(const std::vector<cluster::NodeView>& views, int leader,
                              Clock::time_point now) {
  last_change_ = replicas_.empty() ? now : last_change_;
  leaderless_since_ = leader < 0 ? std::optional(leaderless_since_.value_or(now)) : std::nullopt;
  replicas_.resize(views.size(), {.still_since = now, .differing_since = now});
  states_.resize(views.size(), ReplicaState::kBehind);
  const std::vector<Replica> before = replicas_;
  for (std::size_t node = 0; node < views.size(); ++node) {
    replicas_[node].status = views[node].last.value_or(before[node].status);
  }
  const auto pair_of = [&](std::size_t node) {
    return StatusPair{before[node].status, replicas_[node].status};
  };
  const auto leading = static_cast<std::size_t>(leader);
  for (std::size_t node = 0; node < views.size(); ++node) {
    Replica& replica = replicas_[node];
    const StatusPair own = pair_of(node);
    const bool was_behind =
        states_[node] == ReplicaState::kBehind || states_[node] == ReplicaState::kStuck;
    if (!was_behind || !own.keeps_count() || own.now.applied_index > own.before.applied_index ||
        own.now.commit_index > own.before.commit_index) {
      replica.still_since = now;
    }
    if (leader < 0 || !views[node].last || !differ_at_one_index(own, pair_of(leading))) {
      replica.differing_since = now;
    }
    last_change_ = own.keeps_count() ? last_change_ : now;
    states_[node] = replica_state_of(views[node], leader < 0 ? nullptr : &replicas_[leading].status,
                                     replica, now);
  }
}

ReplicaState ReplicaProgress::replica_state_of(const cluster::NodeView& view,
                                               const cluster::NodeStatus* leader,
                                               const Replica& replica,
                                               Clock::time_point now) const {
  if (view.contact == cluster::NodeView::Contact::kGone) {
    return ReplicaState::kGone;
  }
  if (leader == nullptr) {
    return ReplicaState::kAhead;
  }
  if (view.last && view.last->operation_count == leader->operation_count) {
    return ReplicaState::kLevel;
  }
  if (replica.differing_since < now) {
    return now - replica.differing_since >= kDivergedAfter ? ReplicaState::kDiverged
                                                           : ReplicaState::kBehind;
  }
  if (view.last &&
      (view.last->applied_index > leader->applied_index ||
       (leader->applied_index == 0 && view.last->operation_count > leader->operation_count))) {
    return ReplicaState::kAhead;
  }
  return now - replica.still_since >= standstill_ ? ReplicaState::kStuck : ReplicaState::kBehind;
}

}  // namespace raftperf::run
