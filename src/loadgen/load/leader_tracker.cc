// SPDX-License-Identifier: Apache-2.0
#include "load/leader_tracker.h"

#include <algorithm>
#include <utility>

namespace raftperf::load {
namespace {

using std::chrono::milliseconds;

constexpr Duration kReconnectBackoffMin = milliseconds{10};
constexpr Duration kReconnectBackoffMax = milliseconds{500};

}  // namespace

LeaderTracker::LeaderTracker(std::uint32_t nodes, int leader, std::uint32_t spare)
    : nodes_(nodes - spare), leader_(leader) {
  nodes_.resize(nodes, {.up = false, .is_member = false});
}

void LeaderTracker::set_member(std::uint32_t node, bool serves, TimePoint now) noexcept {
  nodes_[node].is_member = serves;
  if (leader_ == kNoNode || (!serves && leader_ == static_cast<int>(node))) {
    lose_leader(now);
  }
}

bool LeaderTracker::usable(int node) const noexcept {
  return node >= 0 && static_cast<std::size_t>(node) < nodes_.size() &&
         nodes_[static_cast<std::size_t>(node)].up &&
         nodes_[static_cast<std::size_t>(node)].is_member;
}

void LeaderTracker::lose_leader(TimePoint probe_at) noexcept {
  adopt(kNoNode, probe_at);
  probe_at_ = probe_at;
}

void LeaderTracker::adopt(int node, TimePoint now) noexcept {
  leader_ = node;
  answered_at_ = now;
  for (Node& each : nodes_) {
    each.probed = false;
  }
}

void LeaderTracker::rejected(std::uint32_t node, int hint, TimePoint now) noexcept {
  const int rejecting = static_cast<int>(node);
  // What was under way when the leader was changed or lost comes back in numbers and is
  // no news: it must not slow the search down.
  if (leader_ == kNoNode ? !std::exchange(nodes_[node].probed, false) : leader_ != rejecting) {
    return;
  }
  ++redirects_in_a_row_;
  // Nodes that redirect to each other must not keep operations circling: after each
  // node had two chances the search slows down.
  const bool circling = redirects_in_a_row_ > 2 * nodes_.size();
  if (usable(hint) && hint != rejecting && !circling) {
    adopt(hint, now);
    return;
  }
  if (circling) {
    redirects_in_a_row_ = 0;
  }
  if (leader_ != kNoNode) {
    lose_leader(now + probe_backoff_);
  } else {
    probe_at_ = now + probe_backoff_;
  }
  probe_backoff_ = std::min(2 * probe_backoff_, kProbeBackoffMax);
}

void LeaderTracker::timed_out(std::uint32_t node, TimePoint sent, TimePoint now) noexcept {
  if (leader_ == static_cast<int>(node) && nodes_.size() > 1 && answered_at_ < sent) {
    probe_next_ = node + 1;
    lose_leader(now);
  }
}

void LeaderTracker::failed(std::uint32_t node, TimePoint now) noexcept {
  if (leader_ != static_cast<int>(node)) {
    return;
  }
  failing_since_ = failing_since_ <= answered_at_ ? now : failing_since_;
  for (std::size_t i = 1; i < nodes_.size() && now - failing_since_ >= kErrorsFor; ++i) {
    if (const auto next = static_cast<int>((node + i) % nodes_.size()); usable(next)) {
      adopt(next, now);
      return;
    }
  }
}

void LeaderTracker::link_up(std::uint32_t node, TimePoint now) noexcept {
  nodes_[node] = Node{.is_member = nodes_[node].is_member};
  update_next_reconnect();
  if (leader_ == kNoNode) {
    probe_at_ = std::min(probe_at_, now);
  }
}

void LeaderTracker::link_down(std::uint32_t node, TimePoint now) noexcept {
  Node& lost = nodes_[node];
  lost.up = false;
  if (std::ranges::none_of(nodes_, &Node::up)) {
    told_term_ = 0;  // After a power loss the cluster may return with a lower term.
  }
  schedule_reconnect(lost, now);
  if (leader_ == static_cast<int>(node)) {
    lose_leader(now);
  } else if (std::exchange(lost.probed, false)) {
    probe_at_ = now;
  }
}

void LeaderTracker::link_degraded(std::uint32_t node, TimePoint now) noexcept {
  Node& degraded = nodes_[node];
  degraded.up = true;
  schedule_reconnect(degraded, now);
  if (leader_ == kNoNode) {
    probe_at_ = std::min(probe_at_, now);
  }
}

void LeaderTracker::schedule_reconnect(Node& node, TimePoint now) noexcept {
  if (node.reconnect_at != kNever) {
    return;  // Idle connections end one after another, and no attempt has failed.
  }
  node.reconnect_backoff =
      std::clamp(2 * node.reconnect_backoff, kReconnectBackoffMin, kReconnectBackoffMax);
  node.reconnect_at = now + node.reconnect_backoff;
  update_next_reconnect();
}

void LeaderTracker::told(int node, std::uint64_t term, TimePoint now) noexcept {
  if (node == kNoNode) {
    if (leader_ == kNoNode) {
      probe_at_ = std::min(probe_at_, now + kProbeBackoffMax);
    }
    return;
  }
  if (term <= told_term_ && leader_ != kNoNode) {
    return;
  }
  const bool newer = term > told_term_;
  told_term_ = std::max(told_term_, term);
  if (usable(node)) {
    adopt(node, now);
  } else if (newer) {
    // Whoever led before does so no more; the new leader is probed once it can be reached.
    probe_next_ = static_cast<std::uint32_t>(node);
    lose_leader(now);
    // It is known to be up: waiting out the backoff would add to the outage.
    if (probe_next_ < nodes_.size() && nodes_[probe_next_].reconnect_at != kNever) {
      nodes_[probe_next_].reconnect_at = now;
      update_next_reconnect();
    }
  }
}

int LeaderTracker::take_probe(TimePoint now) noexcept {
  if (leader_ != kNoNode || now < probe_at_) {
    return kNoNode;
  }
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    const auto candidate = static_cast<std::uint32_t>((probe_next_ + i) % nodes_.size());
    if (usable(static_cast<int>(candidate))) {
      probe_next_ = candidate + 1;
      nodes_[candidate].probed = true;
      // A node that holds its answer (it is stopped, say) does not stop the search.
      probe_at_ = now + kProbeBackoffMax;
      return static_cast<int>(candidate);
    }
  }
  probe_at_ = kNever;  // until a link comes up
  return kNoNode;
}

int LeaderTracker::find_reconnect(TimePoint now) noexcept {
  for (std::size_t node = 0; node < nodes_.size(); ++node) {
    Node& lost = nodes_[node];
    if (lost.reconnect_at <= now) {
      lost.reconnect_at = kNever;  // until the driver reports what became of it
      update_next_reconnect();
      return static_cast<int>(node);
    }
  }
  return kNoNode;
}

void LeaderTracker::update_next_reconnect() noexcept {
  next_reconnect_ = std::ranges::min_element(nodes_, {}, &Node::reconnect_at)->reconnect_at;
}

}  // namespace raftperf::load
