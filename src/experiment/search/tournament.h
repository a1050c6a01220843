// SPDX-License-Identifier: Apache-2.0
//
// The searches of one or more systems. They take turns, so that a drifting machine affects all
// alike: first in rounds for the throughput, then in passes over the ladder, and last at common
// rates. docs/COMPARING.md has the method.
#pragma once

#include <cmath>
#include <cstdint>
#include <vector>

#include "experiment/search/contestant.h"
#include "experiment/series/context.h"
#include "experiment/sweep/folder.h"

namespace raftperf::experiment {

class Tournament {
 public:
  /// Everything is borrowed. `seed` shuffles the turns. REQUIRES: all have one target.
  Tournament(const std::vector<Contestant*>& contestants, const Context& context,
             sweep::SweepFolder& folder, std::uint64_t seed);

  /// Blocks until every range is narrow enough, or the time is used up. Then it stops the clusters.
  void search();
  /// The same, with trials at rates common to all systems before their clusters stop.
  void bench();

 private:
  struct Entry {
    Contestant* contestant = nullptr;
    std::uint64_t passes = 0;
    analysis::Capacity capacity{};  ///< As of its last pass.
  };
  /// Systems that share their time and make the same number of passes.
  using Group = std::vector<Entry*>;

  void place_ladder(Entry& entry);
  void choose_clients(Entry& entry);
  /// Rounds of one peak for each.
  void measure_throughput(const Group& group);
  /// False if no system has a peak.
  bool run_peaks(const Group& group, std::uint64_t round);
  void run_in_turns(const Group& group, std::uint64_t round);
  /// One pass for each. False if none is needed or there is no time for all.
  bool run_round(const Group& group);
  void run_pass(Entry& entry, const std::vector<TrialRequest>& pass, const Group& group);
  void add_missing_trials(Entry& entry, const Group& group);
  /// Completes the search of a system that cannot wait, and stops its cluster.
  void finish_alone(Entry& entry, bool others_search);
  void measure(Entry& entry, const TrialRequest& trial);
  [[nodiscard]] bool can_go_on(const Entry& entry) const;
  [[nodiscard]] bool can_wait(const Entry& entry) const;
  [[nodiscard]] bool can_stay(const Entry& entry) const;
  /// While others search on, the common rate may still fall, so it measures all lower reference
  /// rates too.
  void measure_references(const Group& group, bool others_search);
  [[nodiscard]] Group shuffled(Group group);
  [[nodiscard]] static load::Duration time_left(const Group& group);

  const Context& context_;
  sweep::SweepFolder& folder_;
  const Headroom headroom_ = context_.headroom();
  std::vector<Entry> entries_;
  std::uint64_t seed_;
  bool has_references_ = false;
  double common_per_s_ = HUGE_VAL;
};

}  // namespace raftperf::experiment
