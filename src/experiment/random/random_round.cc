// SPDX-License-Identifier: Apache-2.0
#include "experiment/random/random_round.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <set>

#include "base/numbers.h"
#include "base/random.h"
#include "fault/kind.h"

namespace raftperf::experiment {
namespace {

/// Unlike the standard distributions, it gives the same numbers with every C++ library.
class Dice {
 public:
  explicit Dice(std::uint64_t seed) : state_(seed) {}

  /// Both bounds are included.
  std::int64_t between(std::int64_t low, std::int64_t high) {
    state_ += 0x9E3779B97F4A7C15;
    return low +
           static_cast<std::int64_t>(scramble(state_) % static_cast<std::uint64_t>(high - low + 1));
  }
  bool one_in(std::int64_t count) { return between(1, count) == 1; }
  template <typename Items>
  auto one_of(const Items& items) {
    return *std::next(items.begin(), between(0, std::ssize(items) - 1));
  }

 private:
  std::uint64_t state_;
};

std::string fault_name(const std::string& entry) {
  return entry.substr(0, entry.find_first_of(":@"));
}

const fault::Name& table_row(const std::string& entry) {
  return *std::ranges::find(fault::names(), fault_name(entry), &fault::Name::name);
}

std::vector<std::string> draw_kinds(const std::vector<std::string>& possible, Dice& dice) {
  // Most documented bugs of Raft need a change of the leader, so faults that force one weigh more.
  constexpr std::size_t kElectionWeight = 5;
  std::vector<std::string> urn;
  for (const std::string& entry : possible) {
    const bool forces_election = entry.ends_with("-leader");
    urn.insert(urn.end(), forces_election ? kElectionWeight : 1, entry);
  }
  std::vector<std::string> kinds;
  for (auto left = dice.one_in(3) ? 1 : dice.between(2, 5); left > 0 && !urn.empty(); --left) {
    std::erase(urn, kinds.emplace_back(dice.one_of(urn)));
  }
  return kinds;
}

/// The kinds of storage fault take turns, two in a round and in the order of the table, so that
/// four rounds have all of them. `number` counts from 0.
std::vector<std::string> draw_storage_kinds(const std::vector<std::string>& storage,
                                            const std::vector<std::string>& general,
                                            std::uint64_t number, Dice& dice) {
  std::vector<const fault::Kind*> all;
  for (const std::string& entry : storage) {
    if (const fault::Kind* kind = table_row(entry).kind; std::ranges::count(all, kind) == 0) {
      all.push_back(kind);
    }
  }
  const std::array chosen{all[2 * number % all.size()], all[(2 * number + 1) % all.size()]};
  std::vector<std::string> kinds;
  std::ranges::copy_if(storage, std::back_inserter(kinds), [&chosen](const std::string& entry) {
    return std::ranges::count(chosen, table_row(entry).kind) > 0;
  });
  if (dice.one_in(2)) {
    kinds.push_back(dice.one_of(general));
  }
  return kinds;
}

std::string with_value(std::string text, std::string_view name, const std::string& value) {
  const std::size_t at = text.find(name);
  return at == std::string::npos ? text : text.replace(at, name.size(), value);
}

/// Pauses the leader, so that the next sync of its followers is that of a term or a vote. They
/// restart at once, while the election may still go on.
std::vector<std::string> during_election(const std::string& entry, std::int64_t at,
                                         std::int64_t timeout, Dice& dice) {
  std::vector<std::string> entries{fmt::format("stop-leader@{}ms+{}ms", at, 4 * timeout)};
  for (auto left = dice.between(1, 2); left > 0; --left) {
    entries.push_back(fmt::format("{}@{}ms+0ms", entry, at + timeout / 2));
  }
  return entries;
}

/// All times are in milliseconds.
std::vector<std::string> draw_schedule(const Repertoire& repertoire, int nodes,
                                       const std::vector<std::string>& kinds, Dice& dice) {
  constexpr std::size_t kEntriesMax = 100;  // The limit of --fault.
  const std::int64_t timeout = repertoire.election_timeout.count();
  // The rest of the window is for faults that had to wait for a leader.
  const std::int64_t end = repertoire.window.count() * 85 / 100;
  std::vector<std::string> entries;
  std::int64_t at = dice.between(timeout, 2 * timeout);
  std::int64_t all_healed = 0;
  while (entries.size() < kEntriesMax) {
    std::string entry = dice.one_of(kinds);
    const fault::Name& row = table_row(entry);
    if (entry.find("{node}") != std::string::npos) {
      entry = with_value(entry, "{node}", std::to_string(dice.between(0, nodes - 1)));
    }
    if (row.kind->awaits_sync && row.target == fault::Target::kFollower && dice.one_in(2) &&
        std::max(at, all_healed) + 5 * timeout <= end && entries.size() + 3 <= kEntriesMax) {
      at = std::max(at, all_healed + 1);
      std::ranges::move(during_election(entry, at, timeout, dice), std::back_inserter(entries));
      all_healed = at + 4 * timeout;
      at = all_healed + dice.between(1, 3 * timeout) + repertoire.start_up.count();
      continue;
    }
    const std::int64_t length = row.kind->heals ? dice.between(timeout / 2, 5 * timeout) : 0;
    const bool hits_all =
        row.target == fault::Target::kAll || row.target == fault::Target::kCluster;
    at = hits_all ? std::max(at, all_healed + 1) : at;
    if (at + length > end) {
      break;
    }
    entries.push_back(
        fmt::format("{}@{}ms{}", entry, at, row.kind->heals ? fmt::format("+{}ms", length) : ""));
    all_healed = std::max(all_healed, at + length);
    const bool overlaps_next = !hits_all && dice.one_in(3);
    at += overlaps_next ? dice.between(1, length + 1) : length + dice.between(1, 3 * timeout);
    at += row.kind->needs.durable_log ? repertoire.start_up.count() : 0;
  }
  return entries;
}

}  // namespace

std::vector<std::string> candidate_faults(std::chrono::milliseconds election_timeout,
                                          fault::Rounds rounds) {
  const std::string delay = fmt::format("{}ms", election_timeout.count() / 2);
  std::vector<std::string> entries;
  for (const fault::Name& row : fault::names()) {
    if (row.rounds == rounds) {
      entries.push_back(
          with_value(fmt::format("{}{}{}", row.name, row.drawn.empty() ? "" : ":", row.drawn),
                     "{delay}", delay));
    }
  }
  return entries;
}

std::vector<std::string> RandomRound::kinds() const {
  std::set<std::string> names;
  for (const std::string& entry : faults) {
    names.insert(fault_name(entry));
  }
  return {names.begin(), names.end()};
}

RandomRound RandomRound::without(const std::string& kind) const {
  RandomRound fewer = *this;
  std::erase_if(fewer.faults,
                [&kind](const std::string& entry) { return fault_name(entry) == kind; });
  return fewer;
}

std::string RandomRound::text() const {
  const std::string load = rate > 0      ? report::offered_text(rate)
                           : clients > 0 ? report::count_text(clients) + " clients"
                                         : "your load";
  return fmt::format("{} nodes, {}, check {}, {} fault{} ({})", nodes, load, check, faults.size(),
                     faults.size() == 1 ? "" : "s", fmt::join(kinds(), ", "));
}

RandomRound draw_round(const Repertoire& repertoire, std::uint64_t seed, std::uint64_t number) {
  constexpr std::array<std::uint32_t, 5> kRates{20, 500, 5000, 5000, 0};
  constexpr std::uint32_t kHistoryClients = 16;  // More would make a history too long to check.
  const bool alternates = !repertoire.storage_faults.empty();
  const bool is_of_storage = alternates && number % 2 == 0;
  // The general rounds of a seed are the same with and without storage rounds between them.
  const std::uint64_t among_its_like = alternates ? (number + 1) / 2 : number;
  Dice dice(scramble(scramble(is_of_storage ? ~seed : seed) + among_its_like));
  const auto [nodes, possible] =
      dice.one_of(is_of_storage ? repertoire.storage_faults : repertoire.faults);
  RandomRound round{.nodes = nodes,
                    .check = dice.one_of(repertoire.checks),
                    .rate = dice.one_of(kRates),
                    .has_frequent_snapshots = !dice.one_in(3)};
  if (is_of_storage) {
    round.check = repertoire.checks.front();  // A history misses a loss that is overwritten.
  }
  if (round.rate == 0) {
    round.clients =
        round.check.starts_with("linearizable") ? kHistoryClients : repertoire.clients_max;
  }
  const std::vector<std::string> kinds =
      is_of_storage
          ? draw_storage_kinds(possible, repertoire.faults.at(nodes), among_its_like - 1, dice)
          : draw_kinds(possible, dice);
  round.faults = draw_schedule(repertoire, nodes, kinds, dice);
  return round;
}

}  // namespace raftperf::experiment
