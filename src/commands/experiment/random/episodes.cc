// SPDX-License-Identifier: Apache-2.0
//
// All times are in milliseconds.
#include "experiment/random/episodes.h"

#include <algorithm>
#include <array>

#include "base/collections.h"

namespace raftperf::experiment {
namespace {

constexpr std::int64_t kFaultsPerEpisode = 3;
constexpr std::int64_t kTimeoutsPerEpisode = 8;  // On average, with the recovery.
// Longer than the judge lets one failing disk keep a cluster down.
constexpr std::int64_t kLongHold = 6000;
// The killed node misses entries and returns just before the event, which then coincides with a
// catch-up or a snapshot.
constexpr const char* kAbsence = "kill-follower";

constexpr const char* kRestore = "restore-members";
constexpr const char* kSlowLeader = "slow-leader";
constexpr std::array kCrashes{"kill-leader", "kill-leader", "kill-follower", "restart-all"};
constexpr std::uint64_t kChangesMax = 10;

/// A fault of all nodes cannot take one that another fault has halted.
bool conflict(FaultType condition, FaultType event) {
  return condition->kind->halts && event->target == fault::Target::kAll;
}

class EpisodeSampler {
 public:
  EpisodeSampler(const FaultTypes& possible, const RoundConfig& config, Setting setting,
                 SeededRandom& random)
      : config_(config),
        timeout_(config.election_timeout.count()),
        nodes_(setting.nodes),
        has_frequent_snapshots_(setting.has_frequent_snapshots),
        possible_(possible),
        random_(random) {}

  /// `start` is the time of its first fault.
  Episode draw(const Pair& pair, std::int64_t start) {
    if (pair.event->rounds == fault::Rounds::kMembers) {
      return draw_change(pair, start);
    }
    const DrawnFault condition = draw_argument(pair.condition, config_, nodes_, random_);
    const DrawnFault event = draw_argument(pair.event, config_, nodes_, random_);
    std::vector<DrawnFault> faults;
    std::int64_t at = start + condition.delay;
    // A follower's condition matters most while that follower catches up.
    const bool hits_follower = pair.condition->target == fault::Target::kFollower;
    if (is_possible(kAbsence) && random_.one_in(hits_follower && has_frequent_snapshots_ ? 1 : 4)) {
      const std::int64_t away = random_.of_any_size(timeout_ / 2, 4 * timeout_);
      faults.push_back({.type = kAbsence, .at = at + timeout_ / 4, .length = away});
      at += timeout_ / 4 + away + config_.start_up.count();
    }
    at += any_time();
    const fault::Kind& kind = *pair.event->kind;
    const bool may_be_instant = !kind.heals || (kind.needs.durable_log && !kind.may_stop_node);
    // Either the node is back before the others have noticed, or they hold an election.
    const std::int64_t length = !random_.one_in(3) ? random_.between(3 * timeout_ / 2, 4 * timeout_)
                                : may_be_instant   ? 0
                                                 : random_.of_any_size(timeout_ / 4, 2 * timeout_);
    faults.push_back(event.timed(at, length));
    const std::int64_t end = at + std::max(length, any_time()) + timeout_;
    std::int64_t held = random_.between(at + timeout_ / 2, end) - start;
    if (pair.condition->kind->may_stop_node && random_.one_in(8) &&
        config_.window.count() > kLongHold) {
      held = end + length + kLongHold;
    }
    faults.insert(faults.begin(), condition.timed(start, held));
    return {faults, recovery_after(end - start, config_)};
  }

 private:
  /// Either the change comes before the leader can have noticed the condition, or a slow link draws
  /// it out, and the condition begins at one of its steps. Then nodes crash, or nothing happens.
  Episode draw_change(const Pair& pair, std::int64_t start) {
    const DrawnFault change = draw_argument(pair.event, config_, nodes_, random_);
    if (!pair.condition) {
      return {{change.timed(start)}, recovery_after(0, config_)};
    }
    const FaultType crash = random_.one_of(kCrashes);
    // No fault targets an isolated leader, but the one that has taken the change should crash.
    const DrawnFault condition = pair.condition == "isolate-leader" && crash == "kill-leader"
                                     ? DrawnFault{.type = "cut", .argument = "leader-all"}
                                     : draw_argument(pair.condition, config_, nodes_, random_);
    const bool interrupts = condition.delay == 0 && is_possible(kSlowLeader) && !random_.one_in(3);
    const DrawnFault first =
        interrupts ? draw_argument(kSlowLeader, config_, nodes_, random_) : condition;
    const std::int64_t begun = start + random_.of_any_size(timeout_ / 10, timeout_);
    // A joint change takes two round trips.
    const std::int64_t during = begun + random_.between(0, 2 * first.delay);
    // The others have time for an election, and to move on.
    const std::int64_t end = during + random_.between(3 * timeout_, 8 * timeout_);
    std::vector faults{first.timed(start, end - start), change.timed(begun)};
    if (interrupts) {
      faults.push_back(condition.timed(during, end - during));
    }
    if (!random_.one_in(4) && is_possible(crash) && !conflict(pair.condition, crash)) {
      const std::int64_t at =
          during + (condition.delay > 0 ? 0 : random_.of_any_size(timeout_ / 10, timeout_));
      faults.push_back({.type = crash, .at = at, .length = random_.one_in(2) ? 0 : any_time()});
    }
    return {faults, recovery_after(end - start, config_)};
  }

  [[nodiscard]] bool is_possible(FaultType type) const { return contains(possible_, type); }
  std::int64_t any_time() { return random_.of_any_size(timeout_ / 4, 4 * timeout_); }

  const RoundConfig& config_;
  const std::int64_t timeout_;
  const int nodes_;
  const bool has_frequent_snapshots_;
  const FaultTypes& possible_;
  SeededRandom& random_;
};

}  // namespace

std::vector<Pair> pairs_of(const FaultTypes& possible, fault::Rounds sort) {
  std::vector<Pair> pairs;
  for (const FaultType condition : possible) {
    for (const FaultType event : possible) {
      const bool is_of_sort =
          std::max(condition->rounds, event->rounds) == sort &&
          (sort != fault::Rounds::kMembers || condition->rounds == fault::Rounds::kGeneral);
      if (condition->part == fault::Part::kCondition && event->part == fault::Part::kEvent &&
          is_of_sort && !conflict(condition, event)) {
        pairs.push_back({condition, event});
      }
    }
  }
  return pairs;
}

std::vector<Pair> sample_fault_pairs(const std::vector<Pair>& candidates, const RoundConfig& config,
                                     std::uint64_t seed, std::uint64_t round_index) {
  const auto count = static_cast<std::uint64_t>(
      std::clamp<std::int64_t>(config.window / (kTimeoutsPerEpisode * config.election_timeout), 1,
                               static_cast<std::int64_t>(fault::kFaultsMax) / kFaultsPerEpisode));
  std::vector<Pair> sample;
  sample.reserve(count);
  // The membership is restored after each change, so that the next one starts with all members.
  const bool restores = candidates.front().event->rounds == fault::Rounds::kMembers;
  const std::uint64_t draws = restores ? std::min(count, kChangesMax) : count;
  for (std::uint64_t draw = round_index * draws; draw < (round_index + 1) * draws; ++draw) {
    if (restores && !sample.empty()) {
      sample.push_back({.condition = {}, .event = kRestore});
    }
    std::vector<Pair> shuffled = candidates;
    SeededRandom(seed + draw / candidates.size()).shuffle(shuffled);
    sample.push_back(shuffled[draw % candidates.size()]);
  }
  return sample;
}

std::vector<Episode> draw_episodes(const std::vector<Pair>& pairs, const FaultTypes& possible,
                                   const RoundConfig& config, Setting setting,
                                   SeededRandom& random) {
  EpisodeSampler sampler(possible, config, setting, random);
  std::vector<Episode> episodes;
  episodes.reserve(pairs.size());
  for (const Pair& pair : pairs) {
    episodes.push_back(
        sampler.draw(pair, episodes.empty() ? 2 * config.election_timeout.count() : 0));
  }
  return episodes;
}

}  // namespace raftperf::experiment
