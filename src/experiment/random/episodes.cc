// SPDX-License-Identifier: Apache-2.0
//
// All times are in milliseconds.
#include "experiment/random/episodes.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace raftperf::experiment {
namespace {

constexpr std::int64_t kFaultsPerEpisode = 3;
constexpr std::int64_t kTimeoutsPerEpisode = 8;  // On average, with the recovery.
// Longer than the judge lets one failing disk keep a cluster down.
constexpr std::int64_t kLongHold = 6000;
// Its node misses entries, and returns just before the event: that then meets a catch-up or a
// snapshot.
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
  EpisodeSampler(const Entries& possible, const Repertoire& repertoire, Setting setting, Dice& dice)
      : repertoire_(repertoire),
        timeout_(repertoire.election_timeout.count()),
        nodes_(setting.nodes),
        has_frequent_snapshots_(setting.has_frequent_snapshots),
        possible_(possible),
        dice_(dice) {}

  /// `start` is the time of its first fault.
  Episode draw(const Pair& pair, std::int64_t start) {
    if (pair.event->rounds == fault::Rounds::kMembers) {
      return draw_change(pair, start);
    }
    const DrawnFault condition = draw_argument(pair.condition, repertoire_, nodes_, dice_);
    const DrawnFault event = draw_argument(pair.event, repertoire_, nodes_, dice_);
    std::vector<DrawnFault> faults;
    std::int64_t at = start + condition.delay;
    // A follower's condition matters most while that follower catches up.
    const bool hits_follower = pair.condition->target == fault::Target::kFollower;
    if (is_possible(kAbsence) && dice_.one_in(hits_follower && has_frequent_snapshots_ ? 1 : 4)) {
      const std::int64_t away = dice_.of_any_size(timeout_ / 2, 4 * timeout_);
      faults.push_back({.type = kAbsence, .at = at + timeout_ / 4, .length = away});
      at += timeout_ / 4 + away + repertoire_.start_up.count();
    }
    at += any_time();
    const fault::Kind& kind = *pair.event->kind;
    const bool may_be_instant = !kind.heals || (kind.needs.durable_log && !kind.may_stop_node);
    // Either the node is back before the others have noticed, or they hold an election.
    const std::int64_t length = !dice_.one_in(3) ? dice_.between(3 * timeout_ / 2, 4 * timeout_)
                                : may_be_instant ? 0
                                                 : dice_.of_any_size(timeout_ / 4, 2 * timeout_);
    faults.push_back(event.timed(at, length));
    const std::int64_t end = at + std::max(length, any_time()) + timeout_;
    std::int64_t held = dice_.between(at + timeout_ / 2, end) - start;
    if (pair.condition->kind->may_stop_node && dice_.one_in(8) &&
        repertoire_.window.count() > kLongHold) {
      held = end + length + kLongHold;
    }
    faults.insert(faults.begin(), condition.timed(start, held));
    return {faults, recovery_after(end - start, repertoire_)};
  }

 private:
  /// Either the change comes before the leader can have noticed the condition, or a slow link draws
  /// it out, and the condition begins at one of its steps. Then nodes crash, or nothing happens.
  Episode draw_change(const Pair& pair, std::int64_t start) {
    const DrawnFault change = draw_argument(pair.event, repertoire_, nodes_, dice_);
    if (!pair.condition) {
      return {{change.timed(start)}, recovery_after(0, repertoire_)};
    }
    const FaultType crash = dice_.one_of(kCrashes);
    // No fault targets an isolated leader, but the one that has taken the change should crash.
    const DrawnFault condition = pair.condition == "isolate-leader" && crash == "kill-leader"
                                     ? DrawnFault{.type = "cut", .argument = "leader-all"}
                                     : draw_argument(pair.condition, repertoire_, nodes_, dice_);
    const bool interrupts = condition.delay == 0 && is_possible(kSlowLeader) && !dice_.one_in(3);
    const DrawnFault first =
        interrupts ? draw_argument(kSlowLeader, repertoire_, nodes_, dice_) : condition;
    const std::int64_t begun = start + dice_.of_any_size(timeout_ / 10, timeout_);
    // A joint change takes two round trips.
    const std::int64_t during = begun + dice_.between(0, 2 * first.delay);
    // The others have time for an election, and to move on.
    const std::int64_t end = during + dice_.between(3 * timeout_, 8 * timeout_);
    std::vector faults{first.timed(start, end - start), change.timed(begun)};
    if (interrupts) {
      faults.push_back(condition.timed(during, end - during));
    }
    if (!dice_.one_in(4) && is_possible(crash) && !conflict(pair.condition, crash)) {
      const std::int64_t at =
          during + (condition.delay > 0 ? 0 : dice_.of_any_size(timeout_ / 10, timeout_));
      faults.push_back({.type = crash, .at = at, .length = dice_.one_in(2) ? 0 : any_time()});
    }
    return {faults, recovery_after(end - start, repertoire_)};
  }

  [[nodiscard]] bool is_possible(FaultType type) const {
    return std::ranges::count(possible_, type) > 0;
  }
  std::int64_t any_time() { return dice_.of_any_size(timeout_ / 4, 4 * timeout_); }

  const Repertoire& repertoire_;
  const std::int64_t timeout_;
  const int nodes_;
  const bool has_frequent_snapshots_;
  const Entries& possible_;
  Dice& dice_;
};

}  // namespace

std::vector<Pair> pairs_of(const Entries& possible, fault::Rounds sort) {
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

std::vector<Pair> deal(const std::vector<Pair>& deck, const Repertoire& repertoire,
                       std::uint64_t seed, std::uint64_t turn) {
  const auto count = static_cast<std::uint64_t>(std::clamp<std::int64_t>(
      repertoire.window / (kTimeoutsPerEpisode * repertoire.election_timeout), 1,
      static_cast<std::int64_t>(fault::kFaultsMax) / kFaultsPerEpisode));
  std::vector<Pair> hand;
  hand.reserve(count);
  // The members are restored after each change, so that the next finds them all.
  const bool restores = deck.front().event->rounds == fault::Rounds::kMembers;
  const std::uint64_t cards = restores ? std::min(count, kChangesMax) : count;
  for (std::uint64_t card = turn * cards; card < (turn + 1) * cards; ++card) {
    if (restores && !hand.empty()) {
      hand.push_back({.condition = {}, .event = kRestore});
    }
    std::vector<Pair> shuffled = deck;
    Dice(seed + card / deck.size()).shuffle(shuffled);
    hand.push_back(shuffled[card % deck.size()]);
  }
  return hand;
}

std::vector<Episode> draw_episodes(const std::vector<Pair>& pairs, const Entries& possible,
                                   const Repertoire& repertoire, Setting setting, Dice& dice) {
  EpisodeSampler sampler(possible, repertoire, setting, dice);
  std::vector<Episode> episodes;
  episodes.reserve(pairs.size());
  for (const Pair& pair : pairs) {
    episodes.push_back(
        sampler.draw(pair, episodes.empty() ? 2 * repertoire.election_timeout.count() : 0));
  }
  return episodes;
}

}  // namespace raftperf::experiment
