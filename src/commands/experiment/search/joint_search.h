// SPDX-License-Identifier: Apache-2.0
//
// The searches of one or more systems. They alternate, so that a drifting machine affects all
// alike: first in rounds for the throughput, which continuous runs check, then in continuous runs
// near their limits, and last at common rates. docs/COMPARING.md has the method.
#pragma once

#include <cmath>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "experiment/search/searched_system.h"
#include "experiment/series/series.h"

namespace raftperf::experiment {

/// What a joint search asks for next. Systems are identified by their position.
struct TrialBatch {
  /// Several trials run in interleaved time slices.
  std::vector<std::pair<std::size_t, TrialRequest>> trials{};
  std::vector<std::size_t> leaving{};  ///< The systems whose clusters can stop.
};

/// The systems must have the results of a batch before the next is asked for.
using TrialBatches = Generator<TrialBatch>;

class JointSearch {
 public:
  /// Everything is borrowed. `seed` shuffles the order of the systems.
  /// REQUIRES: all have one target.
  JointSearch(const std::vector<SearchedSystem*>& searched_systems, const Series& series,
              std::uint64_t seed);

  /// Yields trials until every confidence interval is narrow enough, or the time is used up.
  TrialBatches search();
  /// Like `search`, but adds trials at rates common to all systems before their clusters stop.
  TrialBatches bench();

 private:
  struct Entry {
    SearchedSystem* searched = nullptr;
    analysis::Capacity capacity{};  ///< The estimate after its last run.
    load::Duration kept{0};         ///< The time reserved for the runs that look for a drift.
    load::Duration near_limit{0};   ///< The time of its continuous runs so far.
  };
  /// Systems that share their time.
  using Group = std::vector<Entry*>;

  // joint_throughput.cc
  TrialBatches choose_clients(Entry& entry);
  TrialBatches measure_throughput(Group group);
  /// Runs rounds of one peak for each system, and leaves the time `kept`.
  TrialBatches run_peak_rounds(Group group, load::Duration kept);
  [[nodiscard]] Group with_peak(Group group, std::uint64_t round) const;
  TrialBatches run_peaks(Group group, std::uint64_t round);
  /// What a round of continuous runs is expected to take.
  [[nodiscard]] load::Duration continuous_cost(const Group& group) const;
  /// Runs up to `count` rounds of continuous runs, numbered from `first`, and leaves the time
  /// `kept`.
  TrialBatches run_continuous_rounds(Group group, std::uint64_t first, std::uint64_t count,
                                     load::Duration kept);
  /// Sets the time that `measure_drift` may take.
  static void plan_drift(Entry& entry, bool thaws);
  TrialBatches measure_drift(Group group);
  [[nodiscard]] static std::vector<analysis::SweepRow> rows_of(const Group& group);

  // joint_search.cc
  TrialBatches saturate(Entry& entry);
  /// The next continuous run, for the system that has had least. None if no system needs one, or if
  /// the time is used up.
  [[nodiscard]] std::optional<std::pair<Entry*, TrialRequest>> next_steady_run(const Group& group);
  TrialBatches run_steady(Entry& entry, TrialRequest run, Group group);
  TrialBatches measure_limit_alone(Entry& entry);
  /// Completes the search of a system that cannot wait, and stops its cluster.
  TrialBatches finish_alone(Entry& entry, bool others_search);
  [[nodiscard]] TrialBatch single(const Entry& entry, const TrialRequest& trial) const;
  [[nodiscard]] std::size_t position_of(const Entry& entry) const;
  [[nodiscard]] bool can_go_on(const Entry& entry) const;
  [[nodiscard]] bool can_wait(const Entry& entry) const;
  [[nodiscard]] bool can_stay(const Entry& entry) const;
  /// While others search on, the common rate may still fall, so it measures all lower reference
  /// rates too.
  TrialBatches measure_references(Group group, bool others_search);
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
