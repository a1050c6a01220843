// SPDX-License-Identifier: Apache-2.0
//
// The searches of one or more systems. They take turns, so that a drifting machine affects all
// alike: first in rounds for the throughput, then in passes over the ladder, and last at common
// rates. docs/COMPARING.md has the method.
#pragma once

#include <cmath>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "experiment/search/contestant.h"
#include "experiment/series/series.h"

namespace raftperf::experiment {

/// What a tournament asks for next. Contestants are given by their position.
struct Bout {
  std::vector<std::pair<std::size_t, TrialRequest>> trials{};  ///< Several take short turns.
  std::vector<std::size_t> leaving{};                          ///< Their clusters can stop.
};

/// The contestants must have the results of a bout before the next is asked for.
using Bouts = Generator<Bout>;

class Tournament {
 public:
  /// Everything is borrowed. `seed` shuffles the turns. REQUIRES: all have one target.
  Tournament(const std::vector<Contestant*>& contestants, const Series& series, std::uint64_t seed);

  /// Until every range is narrow enough, or the time is used up.
  Bouts search();
  /// The same, with trials at rates common to all systems before their clusters stop.
  Bouts bench();

 private:
  struct Entry {
    Contestant* contestant = nullptr;
    std::uint64_t passes = 0;
    analysis::Capacity capacity{};  ///< As of its last pass.
  };
  /// Systems that share their time and make the same number of passes.
  using Group = std::vector<Entry*>;

  using Passes = std::map<const Entry*, std::vector<TrialRequest>>;

  Bouts place_ladder(Entry& entry);
  Bouts choose_clients(Entry& entry);
  /// Rounds of one peak for each.
  Bouts measure_throughput(Group group);
  [[nodiscard]] Group with_peak(Group group, std::uint64_t round) const;
  Bouts run_peaks(Group group, std::uint64_t round);
  /// One pass for each. Empty if none is needed or there is no time for all.
  [[nodiscard]] Passes plan_round(const Group& group) const;
  Bouts run_round(Group group, Passes passes);
  Bouts run_pass(Entry& entry, std::vector<TrialRequest> pass, Group group);
  Bouts add_missing_trials(Entry& entry, Group group);
  /// Completes the search of a system that cannot wait, and stops its cluster.
  Bouts finish_alone(Entry& entry, bool others_search);
  [[nodiscard]] Bout single(const Entry& entry, const TrialRequest& trial) const;
  [[nodiscard]] std::size_t position_of(const Entry& entry) const;
  [[nodiscard]] bool can_go_on(const Entry& entry) const;
  [[nodiscard]] bool can_wait(const Entry& entry) const;
  [[nodiscard]] bool can_stay(const Entry& entry) const;
  /// While others search on, the common rate may still fall, so it measures all lower reference
  /// rates too.
  Bouts measure_references(Group group, bool others_search);
  [[nodiscard]] Group shuffled(Group group);
  [[nodiscard]] static load::Duration time_left(const Group& group);

  const Series& series_;
  const Headroom headroom_ = series_.headroom();
  std::vector<Entry> entries_;
  std::uint64_t seed_;
  bool has_references_ = false;
  double common_per_s_ = HUGE_VAL;
};

}  // namespace raftperf::experiment
