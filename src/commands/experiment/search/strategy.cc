// SPDX-License-Identifier: Apache-2.0
#include "experiment/search/strategy.h"

#include <utility>

#include "base/collections.h"

namespace raftperf::experiment {

SearchStrategy::SearchStrategy(std::span<const SearchPlan> plans, const Series& series,
                               std::uint64_t seed)
    : series_(series), joint_search_(enter(plans), series, seed) {}

std::vector<SearchedSystem*> SearchStrategy::enter(std::span<const SearchPlan> plans) {
  return to_vector<SearchedSystem*>(plans, [&](const auto& plan) {
    return &systems_.emplace_back(plan, series_, systems_.size());
  });
}

Strategy SearchStrategy::play(TrialBatches requests) {
  while (const std::optional<TrialBatch> request = requests.next()) {
    Order order{.stop = request->leaving};
    std::vector<std::size_t> measured;
    for (const auto& each : request->trials) {
      if (systems_[each.first].request(each.second, order)) {
        measured.push_back(each.first);
      }
    }
    co_yield std::move(order);
    for (std::size_t i = 0; i < measured.size(); ++i) {
      if (systems_[measured[i]].take(series_.last()[i])) {
        co_yield to_stop(measured[i]);
        systems_[measured[i]].start_afresh();
      }
    }
  }
}

const std::deque<SystemSearch>& SearchStrategy::concluded() {
  for (SystemSearch& system : systems_) {
    if (series_.is_over()) {  // Otherwise the joint search has done so.
      system.conclude_search();
    }
  }
  return systems_;
}

SearchOutcome run_search(const SearchPlan& plan, const Context& context,
                         sweep::SweepFolder& folder) {
  Series series(context, folder);
  SearchStrategy strategy({&plan, 1}, series, 0);
  series.run(strategy.search());
  const SystemSearch& system = strategy.concluded().front();
  const auto& ending = system.ending();
  return {.statements =
              series.completed(ending ? conclude::Statements{*ending} : conclude::Statements()),
          .has_ended_early = ending.has_value(),
          .is_interrupted = series.is_interrupted(),
          .problem = system.problem(),
          .time_left = system.time_left()};
}

}  // namespace raftperf::experiment
