// SPDX-License-Identifier: Apache-2.0
//
// The strategy of `search` and `bench`: it converts the batches of a joint search into orders.
#pragma once

#include <deque>
#include <span>

#include "experiment/search/joint_search.h"
#include "experiment/search/system_search.h"

namespace raftperf::experiment {

class SearchStrategy {
 public:
  /// Both are borrowed. `seed` shuffles the order of the systems.
  SearchStrategy(std::span<const SearchPlan> plans, const Series& series, std::uint64_t seed);

  Strategy search() { return play(joint_search_.search()); }
  Strategy bench() { return play(joint_search_.bench()); }

  /// One search for each plan. REQUIRES: the series has ended.
  const std::deque<SystemSearch>& concluded();

 private:
  std::vector<SearchedSystem*> enter(std::span<const SearchPlan> plans);
  Strategy play(TrialBatches requests);

  const Series& series_;
  std::deque<SystemSearch> systems_;
  JointSearch joint_search_;
};

struct SearchOutcome {
  conclude::Statements statements;  ///< What the command adds to the findings of its rows.
  bool has_ended_early = false;
  bool is_interrupted = false;
  std::string problem;  ///< Why the search failed, as already reported; empty if it did not.
  load::Duration time_left{0};
};

/// Blocks until the search is complete, the time is over, or it has ended early.
SearchOutcome run_search(const SearchPlan& plan, const Context& context,
                         sweep::SweepFolder& folder);

}  // namespace raftperf::experiment
