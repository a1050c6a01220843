// SPDX-License-Identifier: Apache-2.0
//
// The searches of one or more systems. They take turns, so that a drifting machine affects all
// alike: first in rounds for the throughput, which plain runs check, then in continuous runs near
// their limits, and last at common rates. docs/COMPARING.md has the method.
#pragma once

#include <cmath>
#include <cstdint>
#include <optional>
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

  /// Until every interval is narrow enough, or the time is used up.
  Bouts search();
  /// The same, with trials at rates common to all systems before their clusters stop.
  Bouts bench();

 private:
  struct Entry {
    Contestant* contestant = nullptr;
    analysis::Capacity capacity{};  ///< As of its last run.
    load::Duration kept{0};         ///< Of its time, for the runs that look for a drift.
    load::Duration near_limit{0};   ///< The time of its continuous runs so far.
  };
  /// Systems that share their time.
  using Group = std::vector<Entry*>;

  // tournament_throughput.cc
  Bouts choose_clients(Entry& entry);
  Bouts measure_throughput(Group group);
  /// Rounds of one peak for each, which leave this much time.
  Bouts run_peak_rounds(Group group, load::Duration kept);
  [[nodiscard]] Group with_peak(Group group, std::uint64_t round) const;
  Bouts run_peaks(Group group, std::uint64_t round);
  /// What a round of plain runs is expected to take.
  [[nodiscard]] load::Duration plain_cost(const Group& group) const;
  /// Up to `count` such rounds, numbered from `first`, which leave this much time.
  Bouts run_plain_rounds(Group group, std::uint64_t first, std::uint64_t count,
                         load::Duration kept);
  /// Sets the time that `measure_drift` may take.
  static void plan_drift(Entry& entry, bool thaws);
  Bouts measure_drift(Group group);
  [[nodiscard]] static std::vector<analysis::SweepRow> rows_of(const Group& group);

  // tournament.cc
  Bouts saturate(Entry& entry);
  /// The next continuous run, for the system that has had least. None if no system needs one, or if
  /// the time is used up.
  [[nodiscard]] std::optional<std::pair<Entry*, TrialRequest>> next_steady_run(const Group& group);
  Bouts run_steady(Entry& entry, TrialRequest run, Group group);
  Bouts measure_limit_alone(Entry& entry);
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
