// SPDX-License-Identifier: Apache-2.0
#include "experiment/random/random_round.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <set>

#include "base/collections.h"
#include "base/numbers.h"
#include "base/units.h"
#include "experiment/random/dense_faults.h"
#include "experiment/random/idle_round.h"
#include "experiment/random/triggered_faults.h"

namespace raftperf::experiment {
namespace {

/// A type of round. The rounds cycle through `kRoundTypes`.
struct RoundType {
  bool has_episodes = false;
  bool is_of_storage = false;
  bool has_reads = false;  ///< A history misses a loss that is overwritten, so storage has none.
  bool changes_members = false;
  bool is_idle = false;

  friend bool operator==(const RoundType&, const RoundType&) = default;
};

constexpr RoundType kMembershipRound{.has_episodes = true, .changes_members = true};
constexpr std::array kRoundTypes{RoundType{.has_episodes = true, .has_reads = true},
                                 RoundType{.is_of_storage = true},
                                 kMembershipRound,
                                 RoundType{},
                                 RoundType{.has_episodes = true, .is_of_storage = true},
                                 RoundType{.has_episodes = true},
                                 RoundType{.is_of_storage = true},
                                 RoundType{.has_episodes = true, .has_reads = true},
                                 kMembershipRound,
                                 RoundType{.has_episodes = true},
                                 RoundType{.is_of_storage = true, .is_idle = true}};

bool kills(const Pair& pair) { return pair.event->kind->needs.durable_log; }

FaultTypes of_rounds(FaultTypes entries, fault::Rounds rounds) {
  std::erase_if(entries, [rounds](const auto& entry) { return entry->rounds != rounds; });
  return entries;
}

/// Another cluster size gets some of the dense rounds, and some of those with membership changes.
bool draws_size(int nodes, const RoundConfig& config, const RoundType& round_type,
                SeededRandom& random) {
  constexpr std::int64_t kDenseRound = 8;
  if (round_type.changes_members) {
    return !pairs_of(config.faults.at(nodes), fault::Rounds::kMembers).empty() && random.one_in(2);
  }
  return !round_type.has_episodes && !round_type.is_idle && random.one_in(kDenseRound);
}

/// Sets the variations and the size, and returns the faults that they allow.
FaultTypes draw_settings(const RoundConfig& config, const RoundType& round_type, RandomRound& round,
                         SeededRandom& random) {
  constexpr std::int64_t kPlainRound = 5;
  // A larger cluster costs more, and needs more faults before its quorum is at stake.
  round.nodes = random.one_in(3) ? config.sizes.back() : config.sizes.front();
  const bool is_plain = random.one_in(kPlainRound);
  std::vector<std::string> names;
  // A snapshot soon replaces a damaged part of the log, so rounds of storage have fewer.
  for (const auto& [name, variation] : config.variations) {
    const bool is_drawn =
        variation.is_in_every_round  ? true
        : name == kFrequentSnapshots ? !random.one_in(round_type.is_of_storage ? 2 : 4)
        : variation.nodes > 0        ? draws_size(variation.nodes, config, round_type, random)
                                     : !is_plain && random.one_in(2);
    if (is_drawn &&
        !(round.check.starts_with("linearizable") && contains(variation.unsafe_with, kReads))) {
      names.push_back(name);
      round.nodes = variation.nodes > 0 ? variation.nodes : round.nodes;
    }
  }
  random.shuffle(names);
  FaultTypes possible = config.faults.at(round.nodes);
  for (const std::string& name : names) {
    const Variation& variation = config.variations.at(name);
    if (FaultTypes safe = safe_for(variation, possible);
        can_fill_round(safe) && (variation.nodes == 0 || variation.nodes == round.nodes)) {
      possible = std::move(safe);
      round.variations.push_back(name);
    }
  }
  return possible;
}

void draw_load(const RoundConfig& config, const RoundType& round_type, RandomRound& round,
               SeededRandom& random) {
  // An episode ends with a write, which a saturated cluster would delay.
  constexpr std::array<std::uint32_t, 4> kEpisodeRates{400, 400, 1000, 2000};
  constexpr std::array<std::uint32_t, 10> kRates{20, 20, 200, 200, 400, 400, 1000, 2000, 5000, 0};
  constexpr std::uint32_t kHistoryClients = 16;  // More would make a history too long to check.
  constexpr std::uint32_t kBytesPerSecondMax = 4'000'000;
  constexpr std::uint32_t kValueMax = 16'384;
  const bool has_history = round.check.starts_with("linearizable");
  constexpr std::array<std::uint32_t, 2> kRatesWithReads{1000, 2000};  // Leaders overlap briefly.
  constexpr std::array<std::uint32_t, 4> kRatesWithChanges{200, 200, 400, 1000};
  round.rate = !round_type.has_episodes     ? random.one_of(kRates)
               : round_type.changes_members ? random.one_of(kRatesWithChanges)
               : has_history                ? random.one_of(kRatesWithReads)
                                            : random.one_of(kEpisodeRates);
  if (round.rate == 0) {
    round.clients = has_history
                        ? kHistoryClients
                        : static_cast<std::uint32_t>(random.of_any_size(
                              std::min(kHistoryClients, config.clients_max), config.clients_max));
  } else if (round.check == "writes" && config.has_large_values && random.one_in(3)) {
    round.value_size = static_cast<std::uint32_t>(
        random.of_any_size(256, std::min(kValueMax, kBytesPerSecondMax / round.rate)));
  }
}

/// Half of the rounds use the store. `coin` is no draw of the round, so that its faults are the
/// same with either load.
void choose_store(const RoundConfig& config, bool coin, RandomRound& round) {
  // A history of puts keeps taking new keys, all of which each snapshot would write.
  const bool has_history = round.check.starts_with("linearizable");
  if (has_history && config.reads_only_from_store) {
    std::erase(round.variations, kFrequentSnapshots);
    round.is_store = true;
  } else {
    round.is_store = config.has_store && coin &&
                     !(has_history && contains(round.variations, kFrequentSnapshots));
  }
}

/// Returns false, and leaves the round as it is, if an idle round is not possible.
bool make_idle(const FaultTypes& possible, const RoundConfig& config, RandomRound& round,
               SeededRandom& random) {
  // With the shortest timers, the leader would step down while its only follower restarts.
  const RoundConfig paced = config.has_slow_timers ? config.slowed() : config;
  round.episodes = draw_idle_schedule(possible, paced, round.nodes, random);
  if (round.episodes.empty()) {
    return false;
  }
  round.rate = round.clients = 0;
  round.write_interval = idle_write_interval(paced);
  round.has_slow_timers = config.has_slow_timers;
  return true;
}

/// The pairs from which the episodes of this type of round are sampled; empty if the faults form
/// none.
std::vector<Pair> candidate_pairs(const FaultTypes& possible, const RoundType& round_type,
                                  bool is_of_storage) {
  std::vector<Pair> pairs = pairs_of(possible, fault::Rounds::kMembers);
  if (!round_type.changes_members || pairs.empty()) {
    pairs = pairs_of(possible, is_of_storage ? fault::Rounds::kStorage : fault::Rounds::kGeneral);
  }
  if (round_type.has_reads && !std::ranges::all_of(pairs, kills)) {
    // A stale read needs a former leader that still runs, and does not hear of its successor.
    std::erase_if(pairs, kills);
  }
  if (round_type.has_reads || round_type.changes_members) {
    // Both depend on what the leader hears from the others.
    std::ranges::copy_if(std::vector(pairs), std::back_inserter(pairs), [](const Pair& pair) {
      return pair.condition->target == fault::Target::kLeader &&
             pair.condition->kind->needs.network();
    });
  }
  return pairs;
}

std::vector<Pair> changes_alone(const FaultTypes& possible) {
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
  return fmt::format("{} node{}, {}{}, check {}, {} {}{}{}", nodes, nodes == 1 ? "" : "s", load,
                     is_store ? " of puts and gets" : "", check, count,
                     episodes.size() > 1 ? "episode" : "fault", count == 1 ? "" : "s",
                     pairs.empty() ? fmt::format(" ({})", fmt::join(kinds(), ", ")) : "");
}

RandomRound draw_round(const RoundConfig& config, std::uint64_t seed, std::uint64_t number) {
  const auto place = static_cast<std::ptrdiff_t>((number - 1) % kRoundTypes.size());
  const RoundType& round_type = *(kRoundTypes.begin() + place);
  // Equal entries of `kRoundTypes` share one index, so each continues where the last one stopped.
  const auto round_index =
      (number - 1) / kRoundTypes.size() *
          static_cast<std::uint64_t>(std::ranges::count(kRoundTypes, round_type)) +
      static_cast<std::uint64_t>(
          std::count(kRoundTypes.begin(), kRoundTypes.begin() + place, round_type));
  SeededRandom random(scramble(seed) + number);
  const bool has_reads =
      round_type.has_reads || (round_type == RoundType() && round_index % 2 == 1);
  RandomRound round{.check = has_reads ? config.checks.back() : config.checks.front()};
  const FaultTypes possible = draw_settings(config, round_type, round, random);
  const FaultTypes general = of_rounds(possible, fault::Rounds::kGeneral);
  const FaultTypes storage = of_rounds(possible, fault::Rounds::kStorage);
  const bool has_only_changes = general.empty() && storage.empty();
  draw_load(config, has_only_changes ? kMembershipRound : round_type, round, random);
  choose_store(config, scramble(scramble(seed) - number) % 2 == 0, round);
  if (round_type.is_idle && make_idle(possible, config, round, random)) {
    return round;
  }
  const bool is_of_storage = general.empty() || (round_type.is_of_storage && !storage.empty());
  const std::vector<Pair> candidates = has_only_changes
                                           ? changes_alone(possible)
                                           : candidate_pairs(possible, round_type, is_of_storage);
  if (has_only_changes || (round_type.has_episodes && !candidates.empty())) {
    const auto sort = static_cast<std::uint64_t>(std::ranges::find(kRoundTypes, round_type) -
                                                 kRoundTypes.begin());
    round.has_slow_timers = config.has_slow_timers && round.check.starts_with("linearizable");
    const RoundConfig paced = round.has_slow_timers ? config.slowed() : config;
    round.pairs =
        sample_fault_pairs(candidates, paced, scramble(scramble(~seed) + sort), round_index);
    const bool has_snapshots = contains(round.variations, kFrequentSnapshots);
    round.episodes =
        draw_episodes(round.pairs, possible, paced, {round.nodes, has_snapshots}, random);
    if (candidates.front().event->rounds != fault::Rounds::kMembers) {
      add_triggered_faults(is_of_storage ? possible : general, paced, round, random);
      // A further write can repair what a fault has broken, so some rounds are nearly idle.
      constexpr std::uint32_t kNearlyIdleRate = 10;
      round.rate = !has_reads && random.one_in(4) ? kNearlyIdleRate : round.rate;
    }
    return round;
  }
  const FaultTypes kinds = is_of_storage ? draw_storage_kinds(storage, general, round_index, random)
                                         : draw_kinds(general, random);
  round.episodes = {draw_dense_schedule(config, round.nodes, kinds,
                                        contains(general, FaultType("stop-leader")), random)};
  return round;
}

}  // namespace raftperf::experiment
