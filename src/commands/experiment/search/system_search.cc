// SPDX-License-Identifier: Apache-2.0
#include "experiment/search/system_search.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "analysis/capacity.h"
#include "analysis/findings.h"
#include "load/steady_state.h"

namespace raftperf::experiment {
namespace {

using namespace std::chrono_literals;

constexpr auto kLongWarmup = 15s;
// `bench` does not count the warm-ups of so many clusters of a JVM: the first and one replacement,
// so that a cluster which keeps failing cannot prolong it.
constexpr int kClustersWithTimeForJvm = 2;
// The share of the budget of `bench` that is kept for the common rates.
constexpr double kReferenceShare = 0.1;

load::Duration seconds(double count) {
  return std::chrono::round<load::Duration>(std::chrono::duration<double>(count));
}

/// A JVM that the system definition does not declare is recognised by its warm-up, which exceeds
/// `kWarmupMaxWithoutJit` by more than one interval only if a JIT compiler was seen.
bool is_long_warmup_of_jvm(const record::AutoWarmupRecord& warmup, const run::Plan& session) {
  constexpr auto kLastIntervalMax = 5s;
  const bool is_declared = session.servers && runs_on_jvm(*session.servers);
  return seconds(warmup.length_s) >
         (is_declared ? kLongWarmup : load::kWarmupMaxWithoutJit + kLastIntervalMax);
}

/// What a trial on a fleet takes from the budget: no installation, start or transfer.
load::Duration loaded_time(const record::RunRecord& record) {
  return seconds(record.window.warmup_s + record.window.measure_s +
                 (record.auto_warmup ? record.auto_warmup->length_s : 0));
}

}  // namespace

SystemSearch::SystemSearch(const SearchPlan& plan, const Series& series, std::size_t cluster)
    : plan_(plan),
      series_(series),
      cluster_(cluster),
      left_(std::chrono::round<load::Duration>(
          plan.within * (plan.is_bench && plan.search.finds_limit ? 1 - kReferenceShare : 1))) {}

load::Duration SystemSearch::cost_of(const TrialRequest& trial) const {
  return seconds(trial.lead_in_s + trial.measure_s) + overhead_ / std::max(1, warm_trials_);
}

void SystemSearch::start_afresh() {
  state_ = ClusterState::kCold;
  is_cluster_new_ = true;
  headroom_ = series_.headroom();
}

void SystemSearch::conclude_search() {
  if (!ending_ && series_.is_interrupted()) {
    ending_ = conclude::statement("command_interrupted",
                                  "The search was interrupted, so its figures are incomplete");
  } else if (!ending_ && series_.is_over()) {
    fail("search_unfinished", series_.problem());
  }
  const analysis::Capacity capacity = analysis::capacity_of(rows_, plan_.search.target);
  // A limit from fewer runs is a result too, and says that it is not confirmed.
  if (ending_ || (capacity.confirmed && capacity.throughput) ||
      (capacity.passes > 0 && capacity.within_target) ||
      (!plan_.search.finds_limit && capacity.throughput)) {
    return;
  }
  const bool ends_in_invalid_peak = !capacity.throughput && !rows_.empty() &&
                                    is_closed_peak(rows_.back()) &&
                                    rows_.back().rig == RigStatus::kInvalid;
  if (!is_hopeless(rows_, plan_.search) && !ends_in_invalid_peak) {
    fail("search_unfinished",
         "the time limit was reached before a result was confirmed; raise --within");
  } else if (rows_.back().achieved_per_s.value_or(0) <= 0) {
    fail("search_unfinished", "no operation succeeded" + (refusal_.empty() ? "" : ": " + refusal_));
  } else {
    fail("search_unfinished", fmt::format("the measurements are INVALID: {}",
                                          fmt::join(analysis::reasons_of(rows_.back()), ", ")));
  }
}

bool SystemSearch::request(const TrialRequest& trial, Order& order) {
  auto run = ending_ ? Error{} : plan_.run_of(trial, state_, rows_, series_.place());
  if (!run) {
    if (!ending_) {
      fail("search_unfinished", run.error());
    }
    return false;
  }
  if (!run->session.reuses_nodes && series_.cluster(cluster_).is_up) {
    order.stop.push_back(cluster_);
    is_cluster_new_ = true;
  }
  if (state_ == ClusterState::kCold || series_.cluster(cluster_).is_frozen ||
      rows_.back().load != LoadStatus::kCarried) {
    run->session.idle_p50 = idle_p50_;  // The session waits until the cluster has drained.
  }
  trial_ = trial;
  run_ = *std::move(run);
  RunRequest& request = order.runs.emplace_back(run_.request());
  request.cluster = cluster_;
  request.may_freeze = plan_.is_interleaved;
  request.pass = trial.pass;
  if (trial.purpose == analysis::Purpose::kSteady) {
    request.command = plan_.command_of(run_.session);
  }
  request.on_new_cluster = [this] {
    start_afresh();
    if (auto cold = plan_.run_of(trial_, state_, rows_, series_.place())) {
      run_ = *std::move(cold);
    }
    run_.session.idle_p50 = idle_p50_;
    return run_.session;
  };
  request.trial = [this](const analysis::SweepRow& row) {
    std::vector<analysis::SweepRow> with_this = rows_;
    with_this.push_back(row);
    const bool is_limited =
        plan_.can_lift_limit(trial_, run_, std::move(with_this), series_.place());
    return std::string(to_string(is_limited ? analysis::Purpose::kLimited : trial_.purpose));
  };
  return true;
}

bool SystemSearch::take(const RunReport& report) {
  const load::Duration took =
      run_.session.fleet && report.row ? loaded_time(report.result.record) : report.took;
  left_ -= took + report.wasted;
  if (state_ == ClusterState::kWarm && series_.last().size() == 1) {
    overhead_ += took - seconds(trial_.lead_in_s + trial_.measure_s);
    ++warm_trials_;
  }
  if (report.row) {
    take_row(*report.row, report.result.record);
  }
  if (report.row && report.row->is_violation()) {
    fail("safety_violated", "safety violated: " + report.row->safety_detail);
  } else if (const Ending* ending = series_.ending_of(run_.session.system)) {
    fail(ending->reason == Ending::Reason::kNoCluster ? "no_cluster" : "search_unfinished",
         ending->why);
  } else if (!report.row) {
    conclude_search();  // The series is over.
  } else if (const std::string why = wear(report); !why.empty()) {
    series_.listener().notice(
        fmt::format("{}: {}; continuing on a new cluster", plan_.system, why));
    return true;
  }
  return false;
}

void SystemSearch::take_row(const analysis::SweepRow& row, const record::RunRecord& record) {
  const bool is_first_of_cluster = std::exchange(is_cluster_new_, false);
  clusters_ += is_first_of_cluster ? 1 : 0;
  if (is_first_of_cluster) {
    was_leader_placed_ = record.cluster.leader_at_start == run_.session.leader_wanted;
  }
  if (const auto& warmup = record.auto_warmup) {
    series_.listener().warmed_up(*warmup);
    if (is_first_of_cluster && clusters_ <= kClustersWithTimeForJvm &&
        is_long_warmup_of_jvm(*warmup, run_.session)) {
      warms_again_ = warmup->status == "settled";  // Otherwise another would leave no time.
      is_slow_to_warm_ = true;
    }
    if (plan_.is_bench && is_slow_to_warm_ && clusters_ <= kClustersWithTimeForJvm) {
      left_ += seconds(warmup->length_s);
    }
  }
  if (rows_.empty()) {
    idle_p50_ = load::Duration{record.cluster.idle_p50_ns.value_or(0)};
  }
  rows_.push_back(row);
  // Keeps a cluster's first reading.
  headroom_.free_bytes.merge(Headroom::of_fleet(record).free_bytes);
  // The first overload takes a JVM down new paths, and it discards compiled code.
  const analysis::Trial judged = analysis::judge_trial(row, plan_.search.target);
  const bool is_disturbed = judged.outcome == analysis::Trial::Outcome::kFailed &&
                            judged.saturated() && std::exchange(warms_again_, false);
  state_ = is_disturbed ? ClusterState::kCold : ClusterState::kWarm;
  refusal_.clear();
  for (const record::EventRecord& event : record.cluster.events) {
    refusal_ = event.code.starts_with("refuse") ? event.detail : refusal_;
  }
}

std::string SystemSearch::wear(const RunReport& report) const {
  const run::Plan& session = run_.session;
  const record::RunRecord& record = report.result.record;
  if (!session.starts_nodes) {
    return "";
  }
  if (report.spent_cluster) {
    return report.row->failure.empty() ? "a node is down" : report.row->failure;
  }
  if (const auto& idle = record.cluster.idle_p50_ns;
      idle && !record::is_idle(*idle, idle_p50_.count())) {
    return "the cluster did not drain after an overload";
  }
  if (const auto wanted = session.leader_wanted; wanted && !session.can_move_leader &&
                                                 record.cluster.leader_at_end != wanted &&
                                                 was_leader_placed_) {
    return fmt::format("node{} no longer leads", *wanted);
  }
  const Headroom on_fleet = Headroom::of_fleet(record);
  const Headroom left = on_fleet.free_bytes.empty() ? series_.headroom() : on_fleet;
  const std::string resource = left.depleted_since(headroom_);
  return resource.empty() ? "" : fmt::format("half of the free {} is used up", resource);
}

void SystemSearch::fail(std::string_view code, const std::string& why) {
  ending_ = conclude::statement(code);
  if (ending_->effect != conclude::Effect::kViolation) {  // The run's row states a violation.
    ending_->text =
        fmt::format("The search of {} ended: {}", plan_.system, why.substr(0, why.find('\n')));
  }
  problem_ = why;
  series_.listener().notice(plan_.system + ": " + why);
}

}  // namespace raftperf::experiment
