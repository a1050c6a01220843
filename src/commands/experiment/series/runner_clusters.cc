// SPDX-License-Identifier: Apache-2.0
//
// The part of the runner that freezes, inspects and stops clusters.
#include <algorithm>

#include "experiment/series/runner.h"
#include "measure/failed_start.h"

namespace raftperf::experiment {

Runner::~Runner() {
  while (!last_on_cluster_.empty()) {
    release(last_on_cluster_.begin()->first);
  }
}

void Runner::finish() {
  await_all_jobs();
  std::vector<std::size_t> up;
  up.reserve(last_on_cluster_.size());
  for (const auto& [cluster, last] : last_on_cluster_) {
    up.push_back(cluster);
  }
  stop(up);
}

void Runner::freeze_others(std::span<const Pending> pending) {
  for (const auto& [cluster, last] : last_on_cluster_) {
    ClusterCondition& condition = series_.clusters_[cluster];
    const bool is_measured = std::ranges::count(pending, cluster, [](const Pending& each) {
                               return each.request.cluster;
                             }) > 0;
    if (!is_measured && last.may_freeze && !condition.is_frozen && !condition.failed_after_freeze) {
      context_.measurer.select(cluster);
      context_.measurer.freeze();
      condition.is_frozen = true;
    }
  }
}

void Runner::note_cluster(const Pending& run) {
  const RunRequest& request = run.request;
  const run::RunOutcome outcome = run.report->outcome;
  ClusterCondition& condition = series_.clusters_[request.cluster];
  condition.is_frozen = false;
  condition.failed_after_freeze |= run.follows_freeze && outcome != run::RunOutcome::kMeasured;
  condition.is_up =
      request.plan.starts_nodes && request.plan.reuses_nodes && !run.report->result.error;
  if (condition.is_up) {
    last_on_cluster_.insert_or_assign(request.cluster, request);
  } else {
    last_on_cluster_.erase(request.cluster);
  }
}

bool Runner::are_others_up(std::size_t cluster) const {
  return last_on_cluster_.size() > last_on_cluster_.count(cluster);
}

void Runner::stop(const std::vector<std::size_t>& clusters) {
  for (const std::size_t cluster : clusters) {
    inspect(cluster);
  }
  for (const std::size_t cluster : clusters) {
    const auto last = last_on_cluster_.find(cluster);
    if (last == last_on_cluster_.end()) {
      continue;
    }
    RunRequest request = beside(last->second, "stop");
    if (const cluster::FailedStop stop = release(cluster);
        !stop.exits.empty() && make_room(request)) {
      store(request, record_failed_stop(request.plan, stop));
    }
  }
}

/// A cluster can fail after its last run, and no later run would show that.
void Runner::inspect(std::size_t cluster) {
  const auto last = last_on_cluster_.find(cluster);
  // The supervisors of other clusters may be out of reach from here, and those clusters never idle.
  if (last == last_on_cluster_.end() || !last->second.plan.starts_here() ||
      series_.is_interrupted()) {
    return;
  }
  context_.measurer.select(cluster);
  if (!context_.measurer.is_impaired(last->second.plan)) {
    return;
  }
  // A session finds the failure before it sends any load, and keeps the nodes' logs.
  std::vector<Pending> again(1);
  RunRequest& request = again.front().request = beside(last->second, analysis::kInspectionTrial);
  if (!make_room(request)) {
    return;
  }
  const run::SessionResult result = call_measurer(again).front();
  const run::RunOutcome outcome = outcome_of(result, series_.is_interrupted());
  if (outcome == run::RunOutcome::kSystemFailed) {
    store(request, result);
  } else if (outcome == run::RunOutcome::kEnvironmentFailed) {
    give_up(request, Ending::Reason::kNoCluster, result.error->message);
  } else {
    discard(result.folder);
  }
}

cluster::FailedStop Runner::release(std::size_t cluster) {
  if (last_on_cluster_.erase(cluster) == 0) {
    return {};
  }
  ClusterCondition& condition = series_.clusters_[cluster];
  condition.is_up = condition.is_frozen = false;
  context_.measurer.select(cluster);
  return context_.measurer.release();
}

}  // namespace raftperf::experiment
