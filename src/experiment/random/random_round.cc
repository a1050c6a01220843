// SPDX-License-Identifier: Apache-2.0
#include "experiment/random/random_round.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <set>

#include "base/numbers.h"
#include "base/units.h"
#include "experiment/random/dense_faults.h"
#include "experiment/random/idle_round.h"

namespace raftperf::experiment {
namespace {

/// A sort of round. They take turns.
struct Lane {
  bool has_episodes = false;
  bool is_of_storage = false;
  bool has_reads = false;  ///< A history misses a loss that is overwritten, so storage has none.
  bool changes_members = false;
  bool is_idle = false;

  friend bool operator==(const Lane&, const Lane&) = default;
};

constexpr Lane kLaneOfChanges{.has_episodes = true, .changes_members = true};
constexpr std::array kLanes{Lane{.has_episodes = true, .has_reads = true},
                            Lane{.is_of_storage = true},
                            kLaneOfChanges,
                            Lane{},
                            Lane{.has_episodes = true, .is_of_storage = true},
                            Lane{.has_episodes = true},
                            Lane{.is_of_storage = true},
                            Lane{.has_episodes = true, .has_reads = true},
                            kLaneOfChanges,
                            Lane{.has_episodes = true},
                            Lane{.is_of_storage = true, .is_idle = true}};

bool kills(const Pair& pair) { return pair.event->kind->needs.durable_log; }

Entries of_rounds(Entries entries, fault::Rounds rounds) {
  std::erase_if(entries, [rounds](const auto& entry) { return entry->rounds != rounds; });
  return entries;
}

/// Another size takes some of the dense rounds, and of those that change the members.
bool draws_size(int nodes, const Repertoire& repertoire, const Lane& lane, Dice& dice) {
  constexpr std::int64_t kDenseRound = 8;
  if (lane.changes_members) {
    return !pairs_of(repertoire.faults.at(nodes), fault::Rounds::kMembers).empty() &&
           dice.one_in(2);
  }
  return !lane.has_episodes && !lane.is_idle && dice.one_in(kDenseRound);
}

/// Sets the variations and the size, and returns the faults that they allow.
Entries draw_settings(const Repertoire& repertoire, const Lane& lane, RandomRound& round,
                      Dice& dice) {
  constexpr std::int64_t kPlainRound = 5;
  // A larger cluster costs more, and needs more faults before its quorum is at stake.
  round.nodes = dice.one_in(3) ? repertoire.sizes.back() : repertoire.sizes.front();
  const bool is_plain = dice.one_in(kPlainRound);
  std::vector<std::string> names;
  // A snapshot soon replaces a damaged part of the log, so rounds of storage have fewer.
  for (const auto& [name, variation] : repertoire.variations) {
    const bool is_drawn = variation.is_in_every_round  ? true
                          : name == kFrequentSnapshots ? !dice.one_in(lane.is_of_storage ? 2 : 4)
                          : variation.nodes > 0
                              ? draws_size(variation.nodes, repertoire, lane, dice)
                              : !is_plain && dice.one_in(2);
    if (is_drawn && !(round.check.starts_with("linearizable") &&
                      std::ranges::count(variation.unsafe_with, kReads) > 0)) {
      names.push_back(name);
      round.nodes = variation.nodes > 0 ? variation.nodes : round.nodes;
    }
  }
  dice.shuffle(names);
  Entries possible = repertoire.faults.at(round.nodes);
  for (const std::string& name : names) {
    const Variation& variation = repertoire.variations.at(name);
    if (Entries safe = safe_for(variation, possible);
        can_fill_round(safe) && (variation.nodes == 0 || variation.nodes == round.nodes)) {
      possible = std::move(safe);
      round.variations.push_back(name);
    }
  }
  return possible;
}

void draw_load(const Repertoire& repertoire, const Lane& lane, RandomRound& round, Dice& dice) {
  // An episode ends with a write, which a cluster that is nearly idle or saturated would delay.
  constexpr std::array<std::uint32_t, 4> kEpisodeRates{400, 400, 1000, 2000};
  constexpr std::array<std::uint32_t, 10> kRates{20, 20, 200, 200, 400, 400, 1000, 2000, 5000, 0};
  constexpr std::uint32_t kHistoryClients = 16;  // More would make a history too long to check.
  constexpr std::uint32_t kBytesPerSecondMax = 4'000'000;
  constexpr std::uint32_t kValueMax = 16'384;
  const bool has_history = round.check.starts_with("linearizable");
  constexpr std::array<std::uint32_t, 2> kRatesWithReads{1000, 2000};  // Leaders overlap briefly.
  constexpr std::array<std::uint32_t, 4> kRatesWithChanges{200, 200, 400, 1000};
  round.rate = !lane.has_episodes     ? dice.one_of(kRates)
               : lane.changes_members ? dice.one_of(kRatesWithChanges)
               : has_history          ? dice.one_of(kRatesWithReads)
                                      : dice.one_of(kEpisodeRates);
  if (round.rate == 0) {
    round.clients =
        has_history
            ? kHistoryClients
            : static_cast<std::uint32_t>(dice.of_any_size(
                  std::min(kHistoryClients, repertoire.clients_max), repertoire.clients_max));
  } else if (round.check == "writes" && repertoire.has_large_values && dice.one_in(3)) {
    round.value_size = static_cast<std::uint32_t>(
        dice.of_any_size(256, std::min(kValueMax, kBytesPerSecondMax / round.rate)));
  }
}

/// Returns false, and leaves the round as it is, if an idle round is not possible.
bool make_idle(const Entries& possible, const Repertoire& repertoire, RandomRound& round,
               Dice& dice) {
  // With the shortest timers, the leader would step down while its only follower restarts.
  const Repertoire paced = repertoire.has_slow_timers ? repertoire.slowed() : repertoire;
  round.episodes = draw_idle_schedule(possible, paced, round.nodes, dice);
  if (round.episodes.empty()) {
    return false;
  }
  round.rate = round.clients = 0;
  round.write_interval = idle_write_interval(paced);
  round.has_slow_timers = repertoire.has_slow_timers;
  return true;
}

/// The pairs from which the lane's episodes are sampled; empty if the faults form none.
std::vector<Pair> candidate_pairs(const Entries& possible, const Lane& lane, bool is_of_storage) {
  std::vector<Pair> pairs = pairs_of(possible, fault::Rounds::kMembers);
  if (!lane.changes_members || pairs.empty()) {
    pairs = pairs_of(possible, is_of_storage ? fault::Rounds::kStorage : fault::Rounds::kGeneral);
  }
  if (lane.has_reads && !std::ranges::all_of(pairs, kills)) {
    // A stale read needs a former leader that still runs, and does not hear of its successor.
    std::erase_if(pairs, kills);
  }
  if (lane.has_reads || lane.changes_members) {
    // Both depend on what the leader hears from the others.
    std::ranges::copy_if(std::vector(pairs), std::back_inserter(pairs), [](const Pair& pair) {
      return pair.condition->target == fault::Target::kLeader &&
             pair.condition->kind->needs.network();
    });
  }
  return pairs;
}

std::vector<Pair> changes_alone(const Entries& possible) {
  std::vector<Pair> pairs;
  for (const FaultType entry : possible) {
    if (entry->part == fault::Part::kEvent) {
      pairs.push_back({.condition = {}, .event = entry});
    }
  }
  return pairs;
}

}  // namespace

std::vector<std::string> RandomRound::faults() const {
  std::vector<std::string> entries;
  for (const Episode& episode : episodes) {
    std::ranges::transform(episode.faults, std::back_inserter(entries), &DrawnFault::text);
    if (episode.recovers_within) {
      entries.push_back(fmt::format("{}:{}ms", fault::kRecover, episode.recovers_within->count()));
    }
  }
  return entries;
}

std::vector<std::string> RandomRound::kinds() const {
  std::set<std::string> names;
  for (const Episode& episode : episodes) {
    for (const DrawnFault& each : episode.faults) {
      names.emplace(each.type->name);
    }
  }
  return {names.begin(), names.end()};
}

RandomRound RandomRound::without_kind(const std::string& kind) const {
  RandomRound fewer = *this;
  fewer.pairs.clear();
  for (Episode& episode : fewer.episodes) {
    std::erase_if(episode.faults, [&kind](const auto& each) { return each.type->name == kind; });
  }
  std::erase_if(fewer.episodes, [](const Episode& each) { return each.faults.empty(); });
  return fewer;
}

RandomRound RandomRound::only_episode(int episode) const {
  RandomRound focused = *this;
  focused.pairs.clear();
  focused.episodes.assign(episodes.size(), episodes.at(static_cast<std::size_t>(episode - 1)));
  return focused;
}

std::string RandomRound::text() const {
  const std::string load = rate > 0      ? report::offered_text(rate)
                           : clients > 0 ? report::count_text(clients) + " clients"
                           : write_interval.count() > 0
                               ? "a write every " + format_duration(write_interval)
                               : "your load";
  const auto count = episodes.size() == 1 ? episodes[0].faults.size() : episodes.size();
  return fmt::format("{} node{}, {}, check {}, {} {}{}{}", nodes, nodes == 1 ? "" : "s", load,
                     check, count, episodes.size() > 1 ? "episode" : "fault", count == 1 ? "" : "s",
                     pairs.empty() ? fmt::format(" ({})", fmt::join(kinds(), ", ")) : "");
}

RandomRound draw_round(const Repertoire& repertoire, std::uint64_t seed, std::uint64_t number) {
  const auto place = static_cast<std::ptrdiff_t>((number - 1) % kLanes.size());
  const Lane& lane = *(kLanes.begin() + place);
  // Lanes of one sort go on where the one before has stopped.
  const auto turn =
      (number - 1) / kLanes.size() * static_cast<std::uint64_t>(std::ranges::count(kLanes, lane)) +
      static_cast<std::uint64_t>(std::count(kLanes.begin(), kLanes.begin() + place, lane));
  Dice dice(scramble(seed) + number);
  const bool has_reads = lane.has_reads || (lane == Lane() && turn % 2 == 1);
  RandomRound round{.check = has_reads ? repertoire.checks.back() : repertoire.checks.front()};
  const Entries possible = draw_settings(repertoire, lane, round, dice);
  const Entries general = of_rounds(possible, fault::Rounds::kGeneral);
  const Entries storage = of_rounds(possible, fault::Rounds::kStorage);
  const bool has_only_changes = general.empty() && storage.empty();
  draw_load(repertoire, has_only_changes ? kLaneOfChanges : lane, round, dice);
  if (lane.is_idle && make_idle(possible, repertoire, round, dice)) {
    return round;
  }
  const bool is_of_storage = general.empty() || (lane.is_of_storage && !storage.empty());
  const std::vector<Pair> deck =
      has_only_changes ? changes_alone(possible) : candidate_pairs(possible, lane, is_of_storage);
  if (has_only_changes || (lane.has_episodes && !deck.empty())) {
    const auto sort = static_cast<std::uint64_t>(std::ranges::find(kLanes, lane) - kLanes.begin());
    round.has_slow_timers = repertoire.has_slow_timers && round.check.starts_with("linearizable");
    const Repertoire paced = round.has_slow_timers ? repertoire.slowed() : repertoire;
    round.pairs = deal(deck, paced, scramble(scramble(~seed) + sort), turn);
    const bool has_snapshots = std::ranges::count(round.variations, kFrequentSnapshots) > 0;
    round.episodes =
        draw_episodes(round.pairs, possible, paced, {round.nodes, has_snapshots}, dice);
    return round;
  }
  const Entries kinds =
      is_of_storage ? draw_storage_kinds(storage, general, turn, dice) : draw_kinds(general, dice);
  round.episodes = {draw_dense_schedule(repertoire, round.nodes, kinds,
                                        std::ranges::count(general, FaultType("stop-leader")) > 0,
                                        dice)};
  return round;
}

}  // namespace raftperf::experiment
