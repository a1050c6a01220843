// SPDX-License-Identifier: Apache-2.0
#include "experiment/search_runner.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "analysis/capacity.h"
#include "analysis/findings.h"
#include "conclude/statements.h"
#include "experiment/inspection.h"
#include "experiment/search/tournament.h"
#include "load/steady_state.h"

namespace raftperf::experiment {
namespace {

using namespace std::chrono_literals;

constexpr int kAttemptsMax = 3;
constexpr auto kLongWarmup = 15s;
constexpr auto kTimeForJvm = 120s;  // Added to the budget of `bench`, or its warm-up if longer.
// The first and one replacement, so that a cluster which keeps failing cannot prolong a bench.
constexpr int kClustersWithTimeForJvm = 2;
constexpr double kReferenceShare = 0.1;  // Of the budget of `bench`, kept for the common rates.

load::Duration seconds(double count) {
  return std::chrono::round<load::Duration>(std::chrono::duration<double>(count));
}

/// A JVM that its description does not declare is recognised by its warm-up, which exceeds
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

conclude::Statement interruption() {
  return conclude::statement("command_interrupted",
                             "The search was interrupted, so its figures are incomplete");
}

/// The first reason against the measurement that has this meaning; null if there is none.
const record::FindingRecord* finding(const record::RunRecord& record, conclude::InSearch meaning) {
  const auto found = std::ranges::find_if(record.rig.reasons, [meaning](const auto& reason) {
    return conclude::definition_of(reason.code).in_search == meaning;
  });
  return found == record.rig.reasons.end() ? nullptr : &*found;
}

}  // namespace

SearchRunner::SearchRunner(const SearchPlan& plan, const Context& context,
                           sweep::SweepFolder& folder, std::size_t cluster)
    : plan_(plan),
      context_(context),
      folder_(folder),
      cluster_(cluster),
      left_(std::chrono::round<load::Duration>(
          plan.within * (plan.is_bench && plan.search.has_passes ? 1 - kReferenceShare : 1))) {}

void SearchRunner::search() { Tournament({this}, context_, folder_, 0).search(); }

load::Duration SearchRunner::cost_of(const TrialRequest& trial) const {
  return seconds(trial.measure_s) + overhead_ / std::max(1, warm_trials_);
}

void SearchRunner::wait() {
  if (!has_nodes_ || !can_wait_ || std::exchange(is_frozen_, true)) {
    return;
  }
  context_.measurer.select(cluster_);
  context_.measurer.freeze();
}

std::optional<run::TurnPlan> SearchRunner::begin_turns(const TrialRequest& peak) {
  return prepare(peak) ? std::optional(run::TurnPlan{cluster_, run_.session}) : std::nullopt;
}

void SearchRunner::end_turns(const run::SessionResult& result, load::Duration took) {
  if (const auto done = complete(result, took); !done) {
    fail("no_cluster", done.error());
  }
}

void SearchRunner::stop_cluster() {
  context_.measurer.select(cluster_);
  // After a violation the cluster is still up, and its row already has any exit.
  const bool may_have_news = has_nodes_ && !rows_.empty() && !rows_.back().is_alarming();
  if (const auto done = may_have_news ? inspect_after(run_, context_, folder_) : Result<void>();
      !done) {
    fail("search_unfinished", done.error());
  }
  release_cluster();
}

void SearchRunner::release_cluster() {
  context_.measurer.select(cluster_);
  context_.measurer.release();
  has_nodes_ = is_frozen_ = false;
  state_ = ClusterState::kCold;
  is_cluster_new_ = true;
}

void SearchRunner::conclude_search() {
  if (!ending_ && context_.signals.stopping()) {
    ending_ = interruption();
  }
  const analysis::Capacity capacity = analysis::capacity_of(rows_, plan_.search.target);
  // An edge from fewer passes is a result too, and says that it is not confirmed.
  if (ending_ || (capacity.confirmed && capacity.throughput) ||
      (capacity.passes > 0 && capacity.within_target) ||
      (!plan_.search.has_passes && capacity.throughput)) {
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

void SearchRunner::measure(const TrialRequest& trial) {
  for (int i = 1; !ending_; ++i) {
    const auto measured = attempt(trial);
    if (measured && *measured) {
      return;
    }
    if (measured) {
      context_.listener.notice(plan_.system +
                               ": an election followed the freeze; repeating the trial");
    } else if (i >= kAttemptsMax) {
      fail("no_cluster", measured.error());
    } else {
      context_.listener.notice(fmt::format("{}: {}; trying again", plan_.system, measured.error()));
      state_ = ClusterState::kCold;
    }
  }
}

Result<bool> SearchRunner::attempt(const TrialRequest& trial) {
  if (!prepare(trial)) {
    return true;
  }
  const auto start = context_.now();
  context_.measurer.select(cluster_);
  const run::SessionResult result = context_.measure(run_.session);
  const load::Duration took =
      run_.session.fleet && !result.error ? loaded_time(result.record) : context_.now() - start;
  if (state_ == ClusterState::kWarm) {
    overhead_ += took - seconds(trial.measure_s);
    ++warm_trials_;
  }
  const bool has_failed = result.error || conclude::is_alarming(result.record);
  if (thaws_ && !has_failed && result.record.cluster.leader_changes > 0 &&
      !context_.signals.stopping()) {
    left_ -= took;
    return false;
  }
  TRY(complete(result, took));
  return true;
}

bool SearchRunner::prepare(const TrialRequest& trial) {
  auto run = plan_.run_of(trial, state_, rows_, context_.place);
  const auto out = run ? folder_.make_room(run->planned.point.name()) : Error{run.error()};
  if (!out) {
    fail("search_unfinished", out.error());
    return false;
  }
  run->session.out = *out;
  if (!run->session.reuses_nodes && has_nodes_) {
    const ClusterState state = state_;
    stop_cluster();
    state_ = state;
  }
  thaws_ = std::exchange(is_frozen_, false);
  if (state_ == ClusterState::kCold || thaws_ || rows_.back().load != LoadStatus::kCarried) {
    run->session.idle_p50 = idle_p50_;  // The session waits until the cluster has drained.
  }
  trial_ = trial;
  run_ = *std::move(run);
  return true;
}

Result<void> SearchRunner::complete(const run::SessionResult& result, load::Duration took) {
  const run::Plan& session = run_.session;
  left_ -= took;
  if (thaws_ && (result.error || conclude::is_alarming(result.record))) {
    can_wait_ = false;  // The freeze may have been the cause.
  }
  has_nodes_ = session.starts_nodes && session.reuses_nodes && !result.error;
  if (context_.signals.stopping() && !conclude::is_alarming(result.record)) {
    ending_ = interruption();
  } else if (!result.error) {
    keep(run_, trial_, result);
  } else if (result.error->kind == run::SessionFailure::kUsage) {
    fail("search_unfinished", result.error->message);
  } else if (result.error->kind == run::SessionFailure::kRefused || !session.starts_nodes) {
    // Only a cluster of our own can be replaced, and a new one would refuse the same requests.
    fail("no_cluster", result.error->message);
  } else {
    return Error{result.error->message};
  }
  return {};
}

void SearchRunner::keep(const SweepRun& run, const TrialRequest& trial,
                        const run::SessionResult& result) {
  std::vector<analysis::SweepRow> with_this = rows_;
  with_this.push_back(analysis::sweep_row(result.record));
  const analysis::Purpose purpose =
      plan_.can_lift_limit(trial, run, std::move(with_this), context_.place)
          ? analysis::Purpose::kLimited
          : trial.purpose;
  const auto row = store_row(run.planned.point, result, folder_, to_string(purpose),
                             plan_.search.target, trial.pass);
  if (!row) {
    return fail("search_unfinished", row.error());
  }
  const record::RunRecord& record = result.record;
  const bool is_first_of_cluster = std::exchange(is_cluster_new_, false);
  clusters_ += is_first_of_cluster ? 1 : 0;
  if (is_first_of_cluster) {
    was_leader_placed_ = record.cluster.leader_at_start == run.session.leader_wanted;
  }
  if (const auto& warmup = record.auto_warmup) {
    context_.listener.warmed_up(*warmup);
    if (is_first_of_cluster && clusters_ <= kClustersWithTimeForJvm &&
        is_long_warmup_of_jvm(*warmup, run.session)) {
      warms_again_ = warmup->status == "settled";  // Otherwise another would leave no time.
      left_ +=
          plan_.is_bench ? std::max<load::Duration>(kTimeForJvm, seconds(warmup->length_s)) : 0s;
    }
  }
  if (rows_.empty()) {
    idle_p50_ = load::Duration{record.cluster.idle_p50_ns.value_or(0)};
  }
  rows_.push_back(*row);
  headroom_.free_bytes.merge(Headroom::of_fleet(record).free_bytes);  // A cluster's first stays.
  // The first overload takes a JVM down new paths, and it discards compiled code.
  const analysis::Trial judged = analysis::judge_trial(*row, plan_.search.target);
  const bool is_disturbed = judged.outcome == analysis::Trial::Outcome::kFailed &&
                            judged.saturated() && std::exchange(warms_again_, false);
  state_ = is_disturbed ? ClusterState::kCold : ClusterState::kWarm;
  refusal_.clear();
  for (const record::EventRecord& event : record.cluster.events) {
    refusal_ = event.code.starts_with("refuse") ? event.detail : refusal_;
  }
  if (row->is_violation()) {
    fail("safety_violated", "safety violated: " + row->safety_detail);
  } else if (const auto* quota = finding(record, conclude::InSearch::kEndsCommand)) {
    fail("search_unfinished", fmt::format("{}; {}", load::words_of(quota->code), quota->remedy));
  } else if (const auto* denied = finding(record, conclude::InSearch::kEndsSystem)) {
    fail("no_cluster", fmt::format("{}; {}", load::words_of(denied->code), denied->remedy));
  } else if (std::ranges::count_if(rows_, &analysis::SweepRow::is_alarming) >= kFailedClustersMax) {
    fail("search_unfinished", fmt::format("it failed {} times", kFailedClustersMax));
    release_cluster();
  } else if (const std::string why = wear(run.session, record); !why.empty()) {
    context_.listener.notice(fmt::format("{}: {}; continuing on a new cluster", plan_.system, why));
    release_cluster();
    headroom_ = context_.headroom();
  }
}

std::string SearchRunner::wear(const run::Plan& session, const record::RunRecord& record) const {
  if (!session.starts_nodes) {
    return "";
  }
  if (const analysis::SweepRow& row = rows_.back();
      (row.rig_reasons.any_means(conclude::InSearch::kReplacesCluster) ||
       row.findings.any_means(conclude::InSearch::kReplacesCluster))) {
    return row.failure.empty() ? "a node is down" : row.failure;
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
  const Headroom left = on_fleet.free_bytes.empty() ? context_.headroom() : on_fleet;
  const std::string resource = left.depleted_since(headroom_);
  return resource.empty() ? "" : fmt::format("half of the free {} is used up", resource);
}

conclude::Statements SearchRunner::statements() const {
  conclude::Statements statements;
  if (ending_) {
    statements.push_back(*ending_);
  }
  return statements;
}

void SearchRunner::fail(std::string_view code, const std::string& why) {
  ending_ = conclude::statement(code);
  if (ending_->effect != conclude::Effect::kViolation) {  // Its run's row states that.
    ending_->text =
        fmt::format("The search of {} ended: {}", plan_.system, why.substr(0, why.find('\n')));
  }
  problem_ = why;
  context_.listener.notice(plan_.system + ": " + why);
}

}  // namespace raftperf::experiment
