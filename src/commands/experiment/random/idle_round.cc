// SPDX-License-Identifier: Apache-2.0
//
// All times are in milliseconds.
#include "experiment/random/idle_round.h"

#include <algorithm>
#include <numeric>

namespace raftperf::experiment {

std::chrono::milliseconds idle_write_interval(const RoundConfig& config) {
  // A follower must restart, and the leader reach it again, well before the next write.
  return std::max<std::chrono::milliseconds>(std::chrono::seconds{2}, 5 * config.election_timeout) +
         2 * config.start_up;
}

std::vector<Episode> draw_idle_schedule(const FaultTypes& possible, const RoundConfig& config,
                                        int nodes, SeededRandom& random) {
  constexpr std::int64_t kAttemptsMax = 3;
  constexpr std::int64_t kWritesPerAttempt = 3;
  const std::int64_t interval = idle_write_interval(config).count();
  const std::int64_t timeout = config.election_timeout.count();
  const std::int64_t window = config.window.count();
  if (nodes < 3 || 2 * window < 3 * interval) {
    return {};
  }
  // If the nodes do not report their leader, each attempt guesses their roles.
  const bool knows_roles = std::ranges::count(possible, FaultType("kill-node")) == 0;
  std::vector<int> order(static_cast<std::size_t>(nodes));
  std::iota(order.begin(), order.end(), 0);
  std::vector<DrawnFault> faults;
  bool is_possible = true;
  const auto add = [&](const char* of_role, const char* of_node, int place, std::int64_t from,
                       std::int64_t until) {
    faults.push_back(
        {.type = knows_roles ? of_role : of_node,
         .argument = knows_roles ? "" : std::to_string(order[static_cast<std::size_t>(place)]),
         .at = from,
         .length = until - from});
    is_possible = is_possible && std::ranges::count(possible, faults.back().type) > 0;
  };
  const std::int64_t attempts =
      std::clamp<std::int64_t>(window / (kWritesPerAttempt * interval), 1, kAttemptsMax);
  for (std::int64_t attempt = 0; attempt < attempts; ++attempt) {
    random.shuffle(order);
    const std::int64_t write = (1 + attempt * kWritesPerAttempt) * interval;
    const std::int64_t trap = write - std::min<std::int64_t>(interval / 4, 1000);
    const std::int64_t cut = write + interval * random.between(6, 8) / 10;
    // The write needs every follower that is left, and none of them completes its sync.
    for (int place = 1; place < nodes; ++place) {
      if (place > nodes / 2) {
        add("kill-follower", "kill-node", place, write - interval / 2, cut + timeout);
      } else {
        add("kill-before-sync-follower", "kill-before-sync-node", place, trap, trap);
        add("power-loss-follower", "power-loss-node", place, cut, cut + timeout);
      }
    }
    // Only the leader still has the entry, so the others must elect one without it.
    add("kill-leader", "kill-node", 0, cut + timeout / 8,
        cut + 6 * timeout + config.start_up.count());
  }
  // The first writes after the faults may meet an election.
  return is_possible ? std::vector<Episode>{{faults, recovery_after(2 * interval, config)}}
                     : std::vector<Episode>();
}

}  // namespace raftperf::experiment
