// SPDX-License-Identifier: Apache-2.0
//
// The searches of several systems in turns, so that a drifting machine affects all alike.
// docs/CAPACITY.md has the method.
#pragma once

#include <deque>
#include <optional>
#include <span>
#include <vector>

#include "analysis/findings.h"
#include "experiment/search_runner.h"

namespace raftperf::experiment {

class Tournament {
 public:
  /// Everything is borrowed. REQUIRES: the plans have one target.
  Tournament(std::span<const SearchPlan> plans, const Context& context, sweep::SweepFolder& folder);

  /// Blocks until all rates are confirmed and all pairs decided, or the time of all is used up.
  /// Then it measures a rate common to all systems, and stops their clusters.
  void run();

  [[nodiscard]] const SearchRunner& runner(std::size_t position) const {
    return runners_[position];
  }

 private:
  /// Which more trials a system owes to its undecided pairs.
  struct Debt {
    bool capacity = false;
    bool throughput = false;
  };

  /// One turn of a search, unless it has no trial that fits into `left`.
  bool search_turn(std::size_t position, load::Duration left);
  /// One turn for each system in an undecided pair; false if there was none.
  bool pair_round();
  [[nodiscard]] std::vector<Debt> debts() const;
  void measure(std::size_t position, const TrialRequest& trial);
  [[nodiscard]] bool can_wait(std::size_t position) const;
  /// The reference trials that a system still needs, and lowers the common rate to its highest.
  std::vector<TrialRequest> references(std::size_t position);
  /// While others search on, the common rate may still fall, so it measures all lower reference
  /// rates too.
  void measure_references(std::size_t position, bool others_search);
  /// Ends the measurements of a system that cannot wait, and stops its cluster.
  void retire(std::size_t position, bool others_search);
  [[nodiscard]] load::Duration time_left() const;

  std::span<const SearchPlan> plans_;
  const Context& context_;
  const sweep::SweepFolder& folder_;
  const Headroom headroom_ = context_.headroom();
  std::deque<SearchRunner> runners_;
  std::vector<bool> retired_;
  std::optional<std::size_t> running_;  ///< All other clusters are frozen or stopped.
  double common_per_s_ = HUGE_VAL;
};

}  // namespace raftperf::experiment
