// SPDX-License-Identifier: Apache-2.0
#include "measure/session_hooks.h"

#include <algorithm>

#include "base/collections.h"
#include "base/json_text.h"
#include "check/check_perf.h"
#include "diagnose/machine_pauses.h"
#include "fault/network_findings.h"
#include "kubernetes/measure/ageing.h"
#include "kubernetes/measure/object_check.h"
#include "kubernetes/measure/preloaded_objects.h"
#include "kubernetes/record/sizing.h"
#include "measure/connection_limit.h"
#include "measure/hooks/discovery.h"
#include "measure/hooks/disruptions.h"
#include "measure/hooks/history_check.h"
#include "measure/hooks/preflight.h"
#include "measure/hooks/preloaded_keys.h"
#include "measure/hooks/served_reads.h"
#include "measure/hooks/stored_logs.h"
#include "measure/replica_access.h"

namespace raftperf::run {

SessionHooks::SessionHooks(SessionContext& context, FailureCheck& failures, SessionOutputs& outputs,
                           record::RunRecord& record)
    : context_(context), failures_(failures), outputs_(outputs), record_(record) {
  if (!context.plan.faults.schedule.empty()) {
    record.fault_is_condition = faults_.emplace(context).is_condition();
  }
}

Result<void> SessionHooks::nodes_known() {
  if (context_.plan.faults.sync_time.count() > 0) {
    TRY(sync_delay_.emplace(context_).delay());
  }
  log_starts_ = log_starts(context_);
  if (context_.plan.is_external) {
    TRY_ASSIGN(context_.load.driver.nodes, discover_nodes(context_));
  }
  if (context_.plan.groups.count == 1) {
    return {};
  }
  Result<void> started = groups_.emplace(context_).start();
  record_.groups = groups_->record();
  failures_.note_leaderless(groups_->leaderless());
  return started;
}

Result<void> SessionHooks::cluster_ready() {
  if (context_.plan.objects.compact_every.count() > 0 && !context_.nodes_are_new) {
    TRY(discard_history(context_));
  }
  if (context_.network != nullptr) {
    TRY_ASSIGN(auto measured, context_.network->measure());
    network_.emplace(std::move(measured), context_.network->relay());
  }
  TRY(context_.has_cluster && context_.plan.preflight ? run_preflight() : Result<void>());
  return preload();
}

Result<void> SessionHooks::run_preflight() {
  Preflight preflight(context_);
  Result<void> done = preflight.before_load();
  is_unserving_ = !done;
  if (done && sync_delay_ && !context_.plan.has_served) {
    const auto confirmed = confirm_sync_time(context_, [&preflight] { return preflight.write(); });
    done = confirmed ? Result<void>() : confirmed.failure();
    record_.sync_time = confirmed ? std::optional(*confirmed) : std::nullopt;
  }
  preflight.disconnect();
  log_may_explain_ = preflight.log_may_explain();
  context_.wrote_before |= preflight.has_unknown_write();
  TRY(done);
  failures_.note_served();
  TRY_ASSIGN(context_.load.outstanding, fit_connections(context_, preflight.node()));
  return {};
}

Result<void> SessionHooks::preload() {
  TRY_ASSIGN(const PreloadedKeys keys, preload_keys(context_));
  context_.wrote_before |= keys.has_unknown_write;
  context_.load.last_values = keys.last_values;
  if (context_.load.state_bytes > 0) {
    TRY_ASSIGN(const bool has_unknown, state_.emplace(context_).write());
    context_.wrote_before |= has_unknown;
  }
  const load::Mix& mix = context_.load.workload.mix;
  if (mix.empty()) {
    return {};
  }
  TRY_ASSIGN(objects_, preload_objects(context_));
  context_.load.add_hook = [objects = objects_](load::WorkerOptions& worker) {
    if (!worker.workload.mix.empty()) {
      worker.hook = load::Objects::hook(objects, worker.slots);
    }
  };
  if (const auto leased = std::ranges::find(mix.shares, load::Verb::kLease, &load::Share::verb);
      leased != mix.shares.end()) {
    leases_.emplace(context_, *objects_, leased->group);
  }
  return {};
}

Result<void> SessionHooks::before_load() {
  active_.push_back(
      &usage_.emplace(context_, std::bind_front(&SessionOutputs::on_nodes, &outputs_)));
  active_.push_back(&machine_.emplace(context_));
  TRY(groups_ ? groups_->before_load() : Result<void>());
  if (faults_) {
    TRY(faults_->start());
    active_.push_back(&*faults_);
  }
  TRY(sync_delay_ ? sync_delay_->start() : Result<void>());
  TRY(start_object_hooks());
  if (context_.monitor && may_change_members(context_)) {
    context_.load.spare_nodes = kSpareNodes;
    membership_.emplace(context_);
  }
  // Between time slices the followers catch up, and a proxy hides them.
  if (!context_.is_interleaved && !context_.plan.status_protocol.via_proxy) {
    active_.push_back(&follower_lag_.emplace(context_));
  }
  if (network_) {
    active_.push_back(&*network_);
  }
  if (context_.load.records_history()) {
    context_.load.history = new_history();
  }
  if (context_.plan.flamegraph) {
    TRY(flamegraphs_.emplace(context_).start(record_.cluster.leader_at_start.has_value()));
    active_.push_back(&*flamegraphs_);
  }
  active_.push_back(&diagnosis_.emplace(context_));
  return {};
}

Result<void> SessionHooks::start_object_hooks() {
  const ObjectsPlan& plan = context_.plan.objects;
  const bool compacts = plan.compact_every.count() > 0;
  TRY(compacts && context_.plan.auto_warmup ? discard_history(context_) : Result<void>());
  TRY_ASSIGN(const std::uint64_t first_compaction, plan.history.count() > 0
                                                       ? age_objects(context_, *objects_)
                                                       : Result<std::uint64_t>(0));
  if (compacts) {
    active_.push_back(&compaction_.emplace(context_, first_compaction));
  }
  if (plan.has_watchers(context_.load.workload.mix)) {
    active_.push_back(
        &watches_.emplace(context_, [this] { return compaction_ ? compaction_->compacted() : 0; }));
    TRY_ASSIGN(const auto log, watches_->start());
    context_.load.driver.revisions = true;
    hook_without_watchers_ = context_.load.add_hook;
    context_.load.add_hook = [other = hook_without_watchers_, log](load::WorkerOptions& worker) {
      if (other) {
        other(worker);
      }
      worker.hook = load::WriteLog::hook(log, worker.slots, worker.hook);
    };
  }
  return {};
}

void SessionHooks::after_load(const RunResult& result, load::Surroundings& surroundings) {
  finish_observers(result, surroundings);
  finish_faults(result, surroundings);
  if (groups_) {
    groups_->after_load(record_.faults, surroundings);
    failures_.note_leaderless(groups_->leaderless());
  }
  finish_object_hooks(result, surroundings);
  const cluster::Endpoints all = membership_ ? membership_->finish() : cluster::Endpoints();
  for (cluster::Endpoints& nodes = context_.load.driver.nodes; nodes.size() < all.size();
       ++context_.joined) {
    record_.cluster.joined.push_back(net::to_string(nodes.emplace_back(all[nodes.size()])));
  }
  if (!context_.plan.check_perf.empty()) {
    record_.check_perf = judge_check_perf(context_.plan.check_perf, result.summary);
    if (!record_.check_perf->passed) {
      surroundings.observed.push_back({"check_perf_failed", 1});
    }
  }
  if (network_) {
    record_.network = network_->measured();
    append(surroundings.observed, fault::network_findings(*record_.network));
  }
  const Refusals refusals = describe_refusals(context_, result, record_.cluster.leader_changes,
                                              surroundings.fault_planned);
  surroundings.circumstances |= refusals.circumstances;
  surroundings.access_denied = refusals.access_denied;
  append(surroundings.observed, refusals.findings);
  append(surroundings.observed, serving_findings(context_, result.summary));
  append(record_.cluster.events, refusals.events);
  record_.leases = leases_ ? std::optional(leases_->finish()) : std::nullopt;
  observations_ = diagnosis_->finish(result, record_.cluster.leader_at_end);
}

void SessionHooks::finish_observers(const RunResult& result, load::Surroundings& surroundings) {
  surroundings.fastest_service = progress_.fastest();
  surroundings.completed_by_second = progress_.completed();
  UsageResults usage = usage_->finish();
  surroundings.nodes = std::move(usage.activity);
  record_.cost = std::move(usage.cost);
  append(record_.cluster.events, usage.events);
  const MachineUsage& machine = machine_usage_ = machine_->finish(result, surroundings.leader);
  for (auto& node : surroundings.nodes) {
    const auto share = node ? std::optional(node->cpu_share) : std::nullopt;
    record_.cluster.server_cpu_share.push_back(share);
    surroundings.servers_cpu_share = std::max(surroundings.servers_cpu_share, share);
    if (node && machine.busy_share &&
        context_.is_interleaved) {  // The nodes' own readings include the other clusters' slices.
      node->machine_busy_share = *machine.busy_share + machine.steal_share.value_or(0);
    }
  }
  surroundings.steal_share = machine.steal_share;
  surroundings.throttled_periods = machine.throttled_periods.value_or(0);
  surroundings.neighbour_share = machine.neighbour_share;
  surroundings.machines = machine.machines;
  for (const load::WatchedMachine& each : machine.machines) {
    record_.pauses.push_back(diagnose::pauses_record(each, result.summary.window));
  }
}

void SessionHooks::finish_faults(const RunResult& result, load::Surroundings& surroundings) {
  const FaultResults faults = faults_ ? faults_->finish(result) : FaultResults();
  record_.faults = faults.steps;
  record_.undisturbed = faults.undisturbed;
  surroundings.slow_apart_from_faults = faults.slow_apart_from_faults;
  surroundings.fault_planned = faults.leader_changes_before_first.has_value();
  surroundings.leader_changes_unplanned =
      faults.leader_changes_before_first.value_or(surroundings.leader_changes_unplanned);
  append(surroundings.observed, faults.findings);
  if (sync_delay_) {
    record_.sync_time = sync_delay_->finish(record_.sync_time.value_or(record::SyncTimeRecord()));
    if (have_syncs_escaped(context_.plan, result.summary)) {
      surroundings.observed.push_back({"syncs_escaped", 1});
    }
  }
  append(surroundings.observed, failures_.after_load(result, faults));
}

void SessionHooks::finish_object_hooks(const RunResult& result, load::Surroundings& surroundings) {
  append(record_.cluster.events, compaction_ ? compaction_->finish(result) : EventList());
  if (watches_) {
    context_.load.add_hook = hook_without_watchers_;
    context_.load.driver.revisions = false;
    const WatchResults watched = watches_->finish(result, record_.faults, record_.cluster.events);
    record_.watch = watched.watch;
    record_.watch_lag = watched.lag;
    watch_check_ = watched.check;
    outputs_.write("watch.csv", watched.csv);
    append(surroundings.observed, watched.findings);
  }
}

std::vector<record::CheckRecord> SessionHooks::check_data(const RunResult& result,
                                                          load::Surroundings& surroundings) {
  append(surroundings.observed, failures_.after_verification(result, record_.cluster.leader_changes,
                                                             surroundings.access_denied));
  append(record_.cluster.events, describe_outages(context_, result, record_.faults));
  failures_.try_final_write(result.summary, surroundings.access_denied);
  if (const auto eviction = objects_ ? analysis::find_eviction(record_) : std::nullopt) {
    surroundings.observed.push_back(*eviction);
  }
  before_checks_ = surroundings;

  std::vector<record::CheckRecord> checks;
  if (watch_check_) {
    checks.push_back(*watch_check_);
  }
  if (state_ && context_.plan.verify) {
    checks.push_back(state_->check(record_.verification));
  }
  if (objects_ && why_not_verified(context_).empty()) {
    checks.push_back(check_objects(context_, *objects_, record_.verification));
  }
  if (context_.load.history || context_.load.check == HistoryCheck::kNoReads) {
    const HistoryResults history = check_recorded_history(context_, result);
    checks.push_back(history.check);
    record_.linearizability = history.linearizability;
    append(surroundings.observed, history.findings);
  }
  return checks;
}

void SessionHooks::describe(const RunResult& result) {
  record_.workload = workload_of(context_.load, *context_.factory);
  record_.workload->read_mode = read_mode_of(context_);
  record_.workload->kubernetes = context_.plan.objects.model;
  record_.cost = usage_->cost(record_, result.summary);
  for (int node = 0; sync_delay_ && node < std::ssize(record_.cost); ++node) {
    auto& entries = record_.cost[static_cast<std::size_t>(node)].entries_per_sync;
    entries = entries ? entries : sync_delay_->entries_per_sync(node, record_);
  }
  if (groups_) {
    groups_->take_costs(record_);
    record_.groups = groups_->record();
  }
  append(record_.cluster.events, usage_->other_clusters());
  record::Json environment = *record_.environment;
  environment["cpu"]["busy_share_in_window"] = optional_json(machine_usage_.busy_share);
  environment["cpu"]["throttled_periods_in_window"] =
      optional_json(machine_usage_.throttled_periods);
  record_.environment = std::make_shared<const record::Json>(std::move(environment));
  if (follower_lag_) {
    record_.cluster.follower_lag = follower_lag_->lags();
  }
  record_.failures = keep_logs(context_, log_starts_, record_.failures);
  if (flamegraphs_) {
    record_.flamegraphs = flamegraphs_->finish();
  }
  diagnose::explain(result.summary, before_checks_, observations_, record_);
}

std::vector<std::string> SessionHooks::clean_up() {
  std::vector<std::string> left{state_ ? state_->clean_up() : "",
                                leases_ ? leases_->clean_up() : ""};
  std::erase(left, "");
  return left;
}

}  // namespace raftperf::run
