// SPDX-License-Identifier: Apache-2.0
#include "groups/leaders.h"

#include <algorithm>
#include <cmath>

#include "base/collections.h"
#include "wire/cpp/groups.h"

namespace raftperf::groups {
namespace {

using wire::kNoLeader;

// A node may be seen to fail a moment before the time of its fault.
constexpr double kBeforeFaultS = 0.1;

/// The agreed leaders after each belief of a history.
class Replay {
 public:
  explicit Replay(const History& history) : history_(history), by_node_(history.nodes) {}

  /// The time of the next belief; infinite after the last.
  [[nodiscard]] double next_s() const {
    return next_ < history_.beliefs.size() ? history_.beliefs[next_].at_s : HUGE_VAL;
  }
  void advance() {
    const Belief& belief = history_.beliefs[next_++];
    by_node_[belief.node] = belief.leaders;
  }
  [[nodiscard]] Leaders leaders() const { return agreed_leaders(by_node_, history_.count); }

 private:
  const History& history_;
  std::vector<Leaders> by_node_;
  std::size_t next_ = 0;
};

/// The time at which `share` of `total` groups had a leader again. `times_s` ascend.
std::optional<double> time_of_share(const std::vector<double>& times_s, std::uint64_t total,
                                    std::uint64_t percent) {
  const std::uint64_t needed = (total * percent + 99) / 100;
  return needed <= times_s.size() ? std::optional(times_s[needed - 1]) : std::nullopt;
}

/// A group that loses its leader only after `until_s` does so for another reason.
record::GroupFailoverRecord follow(const History& history, const record::FaultRecord& step,
                                   double until_s) {
  enum class State : std::uint8_t { kOther, kLed, kLost };
  Replay replay(history);
  while (replay.next_s() < step.at_s - kBeforeFaultS) {
    replay.advance();
  }
  const Leaders before = replay.leaders();
  auto states = to_vector<State>(before, [&step](std::uint8_t leader) {
    return contains(step.nodes, int{leader}) ? State::kLed : State::kOther;
  });
  const auto count_of = [&states](State state) {
    return static_cast<std::uint64_t>(std::ranges::count(states, state));
  };
  const std::uint64_t total = count_of(State::kLed);
  std::vector<double> times_s;
  while (std::isfinite(replay.next_s()) && times_s.size() < total) {
    const double at_s = replay.next_s();
    replay.advance();
    const Leaders now = replay.leaders();
    for (std::size_t group = 0; group < now.size(); ++group) {
      if (states[group] == State::kLed && now[group] != before[group] && at_s <= until_s) {
        states[group] = State::kLost;
      }
      if (states[group] == State::kLost && now[group] != kNoLeader) {
        states[group] = State::kOther;
        times_s.push_back(std::max(0.0, at_s - step.at_s));
      }
    }
  }
  record::GroupFailoverRecord failover{.fault = step.fault,
                                       .at_s = step.at_s,
                                       .nodes = step.nodes,
                                       .groups = total,
                                       .kept_leader = count_of(State::kLed),
                                       .without_leader = count_of(State::kLost),
                                       .watched_s = history.end_s - step.at_s};
  if (total > 0) {
    failover.half_s = time_of_share(times_s, total, 50);
    failover.p99_s = time_of_share(times_s, total, 99);
    failover.all_s = time_of_share(times_s, total, 100);
  }
  return failover;
}

}  // namespace

Leaders agreed_leaders(std::span<const Leaders> by_node, std::size_t count) {
  Leaders agreed(count, kNoLeader);
  for (std::size_t node = 0; node < by_node.size(); ++node) {
    for (std::size_t group = 0; group < std::min(count, by_node[node].size()); ++group) {
      const auto names_it = [&](const Leaders& each) {
        return group < each.size() && each[group] == node;
      };
      if (names_it(by_node[node]) &&
          2 * std::ranges::count_if(by_node, names_it) > std::ssize(by_node)) {
        agreed[group] = static_cast<std::uint8_t>(node);
      }
    }
  }
  return agreed;
}

std::size_t count_leaderless(const Leaders& leaders) {
  return static_cast<std::size_t>(std::ranges::count(leaders, kNoLeader));
}

std::vector<record::GroupFailoverRecord> failovers_of(const History& history,
                                                      std::span<const record::FaultRecord> steps) {
  std::vector<record::GroupFailoverRecord> failovers;
  for (auto step = steps.begin(); step != steps.end(); ++step) {
    if (step->healing || step->is_instant || !step->confirmed) {
      continue;
    }
    const auto next =
        std::find_if(step + 1, steps.end(), [&step](const record::FaultRecord& later) {
          return later.healing ? later.id == step->id : later.at_s > step->at_s + kBeforeFaultS;
        });
    const double until_s =
        next == steps.end() ? HUGE_VAL : next->at_s - (next->healing ? 0 : kBeforeFaultS);
    if (auto failover = follow(history, *step, until_s); failover.groups > 0) {
      failovers.push_back(std::move(failover));
    }
  }
  return failovers;
}

}  // namespace raftperf::groups
