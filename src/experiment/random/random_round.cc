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

/// All times are in milliseconds.
std::vector<std::string> draw_schedule(const Repertoire& repertoire,
                                       const std::vector<std::string>& kinds, Dice& dice) {
  constexpr std::size_t kEntriesMax = 100;  // The limit of --fault.
  const std::int64_t timeout = repertoire.election_timeout.count();
  // The rest of the window is for faults that had to wait for a leader.
  const std::int64_t end = repertoire.window.count() * 85 / 100;
  std::vector<std::string> entries;
  std::int64_t at = dice.between(timeout, 2 * timeout);
  std::int64_t all_healed = 0;
  while (entries.size() < kEntriesMax) {
    const std::string entry = dice.one_of(kinds);
    const fault::Name& row = table_row(entry);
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

std::vector<std::string> candidate_faults(std::chrono::milliseconds election_timeout) {
  const std::string delay = fmt::format(":{}ms", election_timeout.count() / 2);
  return {"kill-leader",
          "kill-follower",
          "stop-leader",
          "stop-follower",
          "restart-all",
          "power-loss",
          "restart-leader",
          "transfer-leader",
          "isolate-leader",
          "isolate-follower",
          "cut-link",
          "chained",
          "quorum-loss",
          "loss-leader:30%",
          "loss-follower:30%",
          "slow-leader" + delay,
          "slow-follower" + delay,
          "slow-disk-leader" + delay,
          "slow-disk-follower" + delay};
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
  Dice dice(scramble(scramble(seed) + number));
  const auto [nodes, possible] = dice.one_of(repertoire.faults);
  RandomRound round{.nodes = nodes,
                    .check = dice.one_of(repertoire.checks),
                    .rate = dice.one_of(kRates),
                    .has_frequent_snapshots = !dice.one_in(3)};
  if (round.rate == 0) {
    round.clients =
        round.check.starts_with("linearizable") ? kHistoryClients : repertoire.clients_max;
  }
  round.faults = draw_schedule(repertoire, draw_kinds(possible, dice), dice);
  return round;
}

}  // namespace raftperf::experiment
