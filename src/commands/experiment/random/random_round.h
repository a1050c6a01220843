// SPDX-License-Identifier: Apache-2.0
//
// The rounds of `chaos --random`, as a pure function of the seed.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "experiment/random/episodes.h"
#include "experiment/random/round_config.h"

namespace raftperf::experiment {

struct RandomRound {
  int nodes = 3;
  std::string check{};
  std::uint32_t rate = 0;        ///< Operations per second; 0 in a closed loop.
  std::uint32_t clients = 0;     ///< The clients of a closed loop.
  std::uint32_t value_size = 0;  ///< 0: the profile's value size.
  /// The time between the writes of an idle round, in place of `rate`.
  std::chrono::milliseconds write_interval{0};
  bool has_slow_timers = false;
  bool is_store = false;                  ///< The load is the puts and gets of profile `kv`.
  std::vector<std::string> variations{};  ///< If several set one knob, the first wins.
  std::vector<Episode> episodes{};
  /// The pair of each episode; empty unless the round was drawn from pairs.
  std::vector<Pair> pairs{};

  /// The entries of --fault.
  [[nodiscard]] std::vector<std::string> faults() const;
  /// The names of the faults, sorted and without repetitions.
  [[nodiscard]] std::vector<std::string> kinds() const;
  [[nodiscard]] RandomRound without_kind(const std::string& kind) const;
  /// A copy in which every episode is replaced by this one, counted from 1.
  [[nodiscard]] RandomRound only_episode(int episode) const;
  /// "3 nodes, 500/s, check writes, 27 faults (cut-link, kill-leader)"
  [[nodiscard]] std::string text() const;

  friend bool operator==(const RandomRound&, const RandomRound&) = default;
};

/// Rounds of episodes and dense ones alternate, with storage faults, membership changes or neither.
/// `number` counts from 1. REQUIRES: a window of at least ten election timeouts.
RandomRound draw_round(const RoundConfig& config, std::uint64_t seed, std::uint64_t number);

}  // namespace raftperf::experiment
