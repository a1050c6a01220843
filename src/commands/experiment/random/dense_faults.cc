// SPDX-License-Identifier: Apache-2.0
//
// All times are in milliseconds.
#include "experiment/random/dense_faults.h"

#include <algorithm>
#include <array>

namespace raftperf::experiment {
namespace {

/// Pauses the leader, so that the next sync of its followers is that of a term or a vote. They
/// restart at once, while the election may still go on.
void add_during_election(const DrawnFault& fault, std::int64_t at, std::int64_t timeout,
                         SeededRandom& random, std::vector<DrawnFault>& faults) {
  faults.push_back({.type = "stop-leader", .at = at, .length = 4 * timeout});
  faults.insert(faults.end(), static_cast<std::size_t>(random.between(1, 2)),
                fault.timed(at + timeout / 2));
}

}  // namespace

FaultTypes draw_kinds(const FaultTypes& possible, SeededRandom& random) {
  // Most documented bugs of Raft need a change of the leader, so faults that force one weigh more.
  constexpr std::size_t kElectionWeight = 5;
  FaultTypes weighted;
  for (const FaultType entry : possible) {
    const bool forces_election = entry->name.ends_with("-leader") && entry->drawn.empty();
    weighted.insert(weighted.end(), forces_election ? kElectionWeight : 1, entry);
  }
  FaultTypes kinds;
  for (auto left = random.one_in(3) ? 1 : random.between(2, 5); left > 0 && !weighted.empty();
       --left) {
    std::erase(weighted, kinds.emplace_back(random.one_of(weighted)));
  }
  return kinds;
}

FaultTypes draw_storage_kinds(const FaultTypes& storage, const FaultTypes& general,
                              std::uint64_t round_index, SeededRandom& random) {
  std::vector<const fault::Kind*> all;
  for (const FaultType entry : storage) {
    if (const fault::Kind* kind = entry->kind; std::ranges::count(all, kind) == 0) {
      all.push_back(kind);
    }
  }
  const std::array chosen{all[2 * round_index % all.size()],
                          all[(2 * round_index + 1) % all.size()]};
  FaultTypes kinds;
  std::ranges::copy_if(storage, std::back_inserter(kinds), [&chosen](const FaultType entry) {
    return std::ranges::count(chosen, entry->kind) > 0;
  });
  if (!general.empty() && random.one_in(2)) {
    kinds.push_back(random.one_of(general));
  }
  return kinds;
}

Episode draw_dense_schedule(const RoundConfig& config, int nodes, const FaultTypes& kinds,
                            bool may_pause, SeededRandom& random) {
  const std::int64_t timeout = config.election_timeout.count();
  // The rest of the window is for the recovery, and for faults that had to wait for a leader.
  const std::int64_t end = config.window.count() * 85 / 100;
  std::vector<DrawnFault> entries;
  std::int64_t at = random.between(timeout, 2 * timeout);
  std::int64_t all_healed = 0;
  while (entries.size() < fault::kFaultsMax) {
    const DrawnFault entry = draw_argument(random.one_of(kinds), config, nodes, random);
    const FaultType row = entry.type;
    if (row->kind->awaits_sync && row->target == fault::Target::kFollower && may_pause &&
        random.one_in(2) && std::max(at, all_healed) + 5 * timeout <= end &&
        entries.size() + 3 <= fault::kFaultsMax) {
      at = std::max(at, all_healed + 1);
      add_during_election(entry, at, timeout, random, entries);
      all_healed = at + 4 * timeout;
      at = all_healed + random.between(1, 3 * timeout) + config.start_up.count();
      continue;
    }
    const std::int64_t length = row->kind->heals ? random.of_any_size(timeout / 2, 5 * timeout) : 0;
    const bool hits_all =
        row->target == fault::Target::kAll || row->target == fault::Target::kCluster;
    at = hits_all ? std::max(at, all_healed + 1) : at;
    if (at + length > end) {
      break;
    }
    entries.push_back(entry.timed(at, length));
    all_healed = std::max(all_healed, at + length);
    const bool overlaps_next = !hits_all && random.one_in(3);
    at += overlaps_next ? random.between(1, length + 1)
                        : length + random.of_any_size(timeout / 8, 3 * timeout);
    at += row->kind->needs.durable_log ? config.start_up.count() : 0;
  }
  return {entries, recovery_after(end / 2, config)};
}

}  // namespace raftperf::experiment
