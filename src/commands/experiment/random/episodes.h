// SPDX-License-Identifier: Apache-2.0
//
// Rounds of episodes. Each holds one condition and injects one event, and the cluster must serve
// again before the next.
#pragma once

#include <compare>

#include "experiment/random/round_config.h"

namespace raftperf::experiment {

/// An episode that only changes or restores the membership has no condition.
struct Pair {
  FaultType condition;
  FaultType event;

  friend auto operator<=>(const Pair&, const Pair&) = default;
};

/// The pairs for one type of round. A membership change is never paired with a storage fault.
std::vector<Pair> pairs_of(const FaultTypes& possible, fault::Rounds sort);

/// Samples the pairs of a round, without replacement across rounds: no entry of `candidates` recurs
/// before all have been drawn. `round_index` counts from 0. REQUIRES: `candidates` is not empty.
std::vector<Pair> sample_fault_pairs(const std::vector<Pair>& candidates, const RoundConfig& config,
                                     std::uint64_t seed, std::uint64_t round_index);

struct Setting {
  int nodes = 3;
  bool has_frequent_snapshots = false;
};

/// One episode for each pair.
std::vector<Episode> draw_episodes(const std::vector<Pair>& pairs, const FaultTypes& possible,
                                   const RoundConfig& config, Setting setting,
                                   SeededRandom& random);

}  // namespace raftperf::experiment
