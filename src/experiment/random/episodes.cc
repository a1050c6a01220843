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
constexpr std::string_view kAbsence = "kill-follower";

constexpr std::string_view kRestore = "restore-members";
constexpr std::string_view kSlowLeader = "slow-leader";
constexpr std::array<std::string_view, 4> kCrashes{"kill-leader", "kill-leader", "kill-follower",
                                                   "restart-all"};
constexpr std::uint64_t kChangesMax = 10;

std::string timed(std::string_view fault, std::int64_t at, std::int64_t length) {
  return fmt::format("{}@{}ms+{}ms", fault, at, length);
}

/// A fault of all nodes cannot take one that another fault has halted.
bool conflict(const std::string& condition, const std::string& event) {
  return table_row(condition).kind->halts && table_row(event).target == fault::Target::kAll;
}

class EpisodeWriter {
 public:
  EpisodeWriter(const Entries& possible, const Repertoire& repertoire, Setting setting, Dice& dice)
      : repertoire_(repertoire),
        timeout_(repertoire.election_timeout.count()),
        nodes_(setting.nodes),
        has_frequent_snapshots_(setting.has_frequent_snapshots),
        possible_(possible),
        allows_absence_(std::ranges::count(possible, kAbsence) > 0),
        dice_(dice) {}

  void write(const Pair& pair, std::vector<std::string>& entries) {
    if (table_row(pair.event).rounds == fault::Rounds::kMembers) {
      return write_change(pair, entries);
    }
    const DrawnFault condition = draw_argument(pair.condition, repertoire_, nodes_, dice_);
    const DrawnFault event = draw_argument(pair.event, repertoire_, nodes_, dice_);
    const std::int64_t start = entries.empty() ? 2 * timeout_ : 0;
    const auto first = entries.size();
    std::int64_t at = start + condition.delay_ms;
    // A follower's condition matters most while that follower catches up.
    const bool hits_follower = table_row(pair.condition).target == fault::Target::kFollower;
    if (allows_absence_ && dice_.one_in(hits_follower && has_frequent_snapshots_ ? 1 : 4)) {
      const std::int64_t away = dice_.of_any_size(timeout_ / 2, 4 * timeout_);
      entries.push_back(timed(kAbsence, at + timeout_ / 4, away));
      at += timeout_ / 4 + away + repertoire_.start_up.count();
    }
    at += any_time();
    const fault::Kind& strike = *table_row(pair.event).kind;
    const bool may_be_instant =
        !strike.heals || (strike.needs.durable_log && !strike.may_stop_node);
    // Either the node is back before the others have noticed, or they hold an election.
    const std::int64_t length = !dice_.one_in(3) ? dice_.between(3 * timeout_ / 2, 4 * timeout_)
                                : may_be_instant ? 0
                                                 : dice_.of_any_size(timeout_ / 4, 2 * timeout_);
    entries.push_back(strike.heals ? timed(event.text, at, length)
                                   : fmt::format("{}@{}ms", event.text, at));
    const std::int64_t end = at + std::max(length, any_time()) + timeout_;
    std::int64_t held = dice_.between(at + timeout_ / 2, end) - start;
    if (table_row(pair.condition).kind->may_stop_node && dice_.one_in(8) &&
        repertoire_.window.count() > kLongHold) {
      held = end + length + kLongHold;
    }
    entries.insert(entries.begin() + static_cast<std::ptrdiff_t>(first),
                   timed(condition.text, start, held));
    entries.push_back(recovery_after(end - start, repertoire_));
  }

 private:
  /// Either the change comes before the leader can have noticed the condition, or a slow link draws
  /// it out, and the condition begins at one of its steps. Then nodes crash, or nothing happens.
  void write_change(const Pair& pair, std::vector<std::string>& entries) {
    const std::int64_t start = entries.empty() ? 2 * timeout_ : 0;
    const std::string change = draw_argument(pair.event, repertoire_, nodes_, dice_).text;
    if (pair.condition.empty()) {
      entries.push_back(fmt::format("{}@{}ms", change, start));
      entries.push_back(recovery_after(0, repertoire_));
      return;
    }
    const std::string crash(dice_.one_of(kCrashes));
    // No fault targets an isolated leader, but the one that has taken the change should crash.
    const DrawnFault condition = pair.condition == "isolate-leader" && crash == "kill-leader"
                                     ? DrawnFault{.text = "cut:leader-all"}
                                     : draw_argument(pair.condition, repertoire_, nodes_, dice_);
    const auto slow = std::ranges::find(possible_, kSlowLeader, fault_name);
    const bool interrupts = condition.delay_ms == 0 && slow != possible_.end() && !dice_.one_in(3);
    const DrawnFault first =
        interrupts ? draw_argument(*slow, repertoire_, nodes_, dice_) : condition;
    const std::int64_t begun = start + dice_.of_any_size(timeout_ / 10, timeout_);
    // A joint change takes two round trips.
    const std::int64_t during = begun + dice_.between(0, 2 * first.delay_ms);
    // The others have time for an election, and to move on.
    const std::int64_t end = during + dice_.between(3 * timeout_, 8 * timeout_);
    entries.push_back(timed(first.text, start, end - start));
    entries.push_back(fmt::format("{}@{}ms", change, begun));
    if (interrupts) {
      entries.push_back(timed(condition.text, during, end - during));
    }
    if (!dice_.one_in(4) && std::ranges::count(possible_, crash) > 0 &&
        !conflict(pair.condition, crash)) {
      const std::int64_t at =
          during + (condition.delay_ms > 0 ? 0 : dice_.of_any_size(timeout_ / 10, timeout_));
      entries.push_back(timed(crash, at, dice_.one_in(2) ? 0 : any_time()));
    }
    entries.push_back(recovery_after(end - start, repertoire_));
  }

  std::int64_t any_time() { return dice_.of_any_size(timeout_ / 4, 4 * timeout_); }

  const Repertoire& repertoire_;
  const std::int64_t timeout_;
  const int nodes_;
  const bool has_frequent_snapshots_;
  const Entries& possible_;
  const bool allows_absence_;
  Dice& dice_;
};

}  // namespace

std::vector<Pair> pairs_of(const Entries& possible, fault::Rounds sort) {
  std::vector<Pair> pairs;
  for (const std::string& condition : possible) {
    const fault::Name& held = table_row(condition);
    for (const std::string& event : possible) {
      const fault::Name& strike = table_row(event);
      const bool is_of_sort =
          std::max(held.rounds, strike.rounds) == sort &&
          (sort != fault::Rounds::kMembers || held.rounds == fault::Rounds::kGeneral);
      if (held.part == fault::Part::kCondition && strike.part == fault::Part::kEvent &&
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
  const bool restores = table_row(deck.front().event).rounds == fault::Rounds::kMembers;
  const std::uint64_t cards = restores ? std::min(count, kChangesMax) : count;
  for (std::uint64_t card = turn * cards; card < (turn + 1) * cards; ++card) {
    if (restores && !hand.empty()) {
      hand.push_back({.condition = "", .event = std::string(kRestore)});
    }
    std::vector<Pair> shuffled = deck;
    Dice(seed + card / deck.size()).shuffle(shuffled);
    hand.push_back(shuffled[card % deck.size()]);
  }
  return hand;
}

std::vector<std::string> draw_episodes(const std::vector<Pair>& pairs, const Entries& possible,
                                       const Repertoire& repertoire, Setting setting, Dice& dice) {
  EpisodeWriter writer(possible, repertoire, setting, dice);
  std::vector<std::string> entries;
  for (const Pair& pair : pairs) {
    writer.write(pair, entries);
  }
  return entries;
}

}  // namespace raftperf::experiment
