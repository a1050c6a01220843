// SPDX-License-Identifier: Apache-2.0
#include "experiment/series/series.h"

#include <algorithm>

#include "experiment/series/runner.h"

namespace raftperf::experiment {

void Series::run(Strategy strategy) {
  Runner runner(*this);
  for (auto order = strategy.next(); order && !is_over(); order = strategy.next()) {
    runner.carry_out(*std::move(order));
  }
  runner.finish();
}

ClusterCondition Series::cluster(std::size_t number) const {
  const auto found = clusters_.find(number);
  return found == clusters_.end() ? ClusterCondition() : found->second;
}

const Ending* Series::ending_of(const std::string& system) const {
  const auto found = endings_.find(system);
  return found == endings_.end() ? nullptr : &found->second;
}

conclude::Statements Series::completed(conclude::Statements own) const {
  const auto add_if = [&own](bool holds, const std::string& code) {
    if (holds && std::ranges::count(own, code, &conclude::Statement::code) == 0) {
      own.push_back({.code = code, .effect = conclude::definition_of(code).effect});
    }
  };
  for (const conclude::Statement& each : unrecorded_) {
    if (std::ranges::count(own, each.code, &conclude::Statement::code) == 0) {
      own.push_back(each);
    }
  }
  for (const run::SessionResult& failed : failures_) {
    add_if(true, analysis::sweep_row(failed.record).failure_code());
  }
  for (const auto& [system, ending] : endings_) {
    add_if(ending.reason == Ending::Reason::kNoCluster, "no_cluster");
    add_if(ending.reason == Ending::Reason::kUsage || ending.reason == Ending::Reason::kNoMoreLoad,
           "not_written");
  }
  add_if(has_failed_start_, "no_cluster");
  add_if(!problem_.empty(), "not_written");
  add_if(is_interrupted(), "command_interrupted");
  return own;
}

}  // namespace raftperf::experiment
