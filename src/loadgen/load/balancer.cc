// SPDX-License-Identifier: Apache-2.0
#include "load/balancer.h"

#include <algorithm>

namespace raftperf::load {
namespace {

// A follower that serves no reads is still asked, but rarely enough to cost nothing.
constexpr Duration kRedirectPause = std::chrono::milliseconds{20};
// Reads at a silent follower time out. A full share of them would keep p99 from recovering.
constexpr Duration kSilentAfter = std::chrono::milliseconds{20};
constexpr Duration kSilentPause = std::chrono::milliseconds{500};

}  // namespace

Balancer::Balancer(const WorkerOptions& options)
    : nodes_(options.nodes),
      slots_(options.slots),
      prefers_leader_(options.send_to == SendTo::kLeader),
      next_(options.stripe.worker) {}

bool Balancer::Node::wants_read(TimePoint now) const noexcept {
  return resume_at <= now && (silent_since > now - kSilentAfter || now - asked_at >= kSilentPause);
}

std::uint32_t Balancer::share(const LeaderTracker& leaders) const noexcept {
  const auto count = static_cast<std::uint32_t>(nodes_.size());
  if (prefers_leader_) {
    return std::max(1U, slots_ / (2 * count));
  }
  std::uint32_t up = 0;
  for (std::uint32_t node = 0; node < count; ++node) {
    up += leaders.usable(static_cast<int>(node)) ? 1U : 0U;
  }
  return up == 0 ? 0 : (slots_ + up - 1) / up;
}

int Balancer::take(const LeaderTracker& leaders, TimePoint now) noexcept {
  const auto count = static_cast<std::uint32_t>(nodes_.size());
  const std::uint32_t limit = share(leaders);
  for (std::uint32_t i = 0; i < count; ++i) {
    const std::uint32_t index = next_ % count;
    const auto candidate = static_cast<int>(index);
    next_ = index + 1;
    if (prefers_leader_ && candidate == leaders.leader()) {
      break;
    }
    Node& node = nodes_[index];
    if (node.in_flight < limit && (!prefers_leader_ || node.wants_read(now)) &&
        leaders.usable(candidate)) {
      ++node.in_flight;
      node.silent_since = std::min(node.silent_since, now);
      node.asked_at = now;
      return candidate;
    }
  }
  return kNoNode;
}

bool Balancer::shows_service(const Slot& slot) noexcept {
  awaits_write_ = awaits_write_ && slot.is_read;
  return !prefers_leader_ || (!slot.balanced && !awaits_write_);
}

void Balancer::redirected(std::uint32_t node, TimePoint now) noexcept {
  if (prefers_leader_) {
    nodes_[node].resume_at = now + kRedirectPause;
  }
}

}  // namespace raftperf::load
