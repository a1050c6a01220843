// SPDX-License-Identifier: Apache-2.0
#include "cli/search_runner.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

#include "analysis/capacity.h"
#include "load/steady_state.h"
#include "report/numbers.h"
#include "report/report.h"

namespace raftperf::cli {
namespace {

using namespace std::chrono_literals;
using analysis::Trial;

constexpr int kAttemptsMax = 3;
constexpr auto kLongWarmup = 15s;
constexpr double kReferenceShare = 0.1;  // Of the budget of `bench`, kept for the common rate.

load::Duration seconds(double count) {
  return std::chrono::round<load::Duration>(std::chrono::duration<double>(count));
}

Table trial_table() {
  return {.columns = {{"trial", Align::kText, 9},
                      {"offered", Align::kNumber, 11},
                      {"achieved", Align::kNumber, 11},
                      {"p50 ms", Align::kNumber, 6},
                      {"p99 ms", Align::kNumber, 6},
                      {"outcome", Align::kText, 16},
                      {"left", Align::kNumber, 6}}};
}

std::string outcome_text(const Trial& trial) {
  if (trial.outcome == Trial::Outcome::kInvalid) {
    return trial.row->rig == RigStatus::kInvalid ? "INVALID" : "-";
  }
  return trial.passed() ? "passes"
                        : "fails: " + report::criterion_text(trial.failures.front().criterion);
}

const record::FindingRecord* finding(const record::RunRecord& record, const char* code) {
  const auto found = std::ranges::find(record.rig.reasons, code, &record::FindingRecord::code);
  return found == record.rig.reasons.end() ? nullptr : &*found;
}

}  // namespace

SearchRunner::SearchRunner(const SearchPlan& plan, const Place& place, sweep::SweepFolder& folder,
                           run::Signals& signals, ProgressLine& progress, Output output)
    : plan_(plan),
      place_(place),
      folder_(folder),
      signals_(signals),
      progress_(progress),
      stream_(news_of(output)),
      measurer_(place, signals),
      deadline_(Clock::now() + std::chrono::round<Clock::duration>(
                                   plan.within * (plan.is_bench ? 1 - kReferenceShare : 1))) {}

void SearchRunner::search() {
  bool is_time_over = false;
  while (status_ == kDone) {
    const auto trial = experiment::next_trial(rows_, plan_.search);
    is_time_over = trial && Clock::now() + seconds(trial->measure_s) + overhead_ > deadline_;
    if (!trial || is_time_over) {
      break;
    }
    measure(*trial);
  }
  const analysis::Capacity capacity = analysis::capacity_of(rows_, plan_.search.target);
  if (status_ != kDone || (capacity.confirmed && capacity.throughput)) {
    return;
  }
  if (is_time_over) {
    fail(kInvalid, "the time was over before a result was confirmed; raise --within");
  } else if (rows_.back().achieved_per_s.value_or(0) <= 0) {
    fail(kInvalid, "no operation succeeded" + (refusal_.empty() ? "" : ": " + refusal_));
  } else {
    fail(kInvalid, fmt::format("the measurements are INVALID: {}",
                               fmt::join(analysis::reasons_of(rows_.back()), ", ")));
  }
}

void SearchRunner::measure(const experiment::TrialRequest& trial) {
  for (int i = 1; status_ == kDone; ++i) {
    const auto measured = attempt(trial);
    if (measured) {
      return;
    }
    // Only a cluster of our own can be replaced by a new one.
    if (i == kAttemptsMax || plan_.options.has_value("nodes")) {
      fail(kNoCluster, measured.error());
    } else {
      progress_.notice(fmt::format("{}: {}; trying again", plan_.system, measured.error()));
      state_ = ClusterState::kCold;
    }
  }
}

Result<void> SearchRunner::attempt(const experiment::TrialRequest& trial) {
  auto run = plan_.run_of(trial, state_, rows_, place_);
  const auto out = run ? folder_.make_room(run->planned.point.name()) : Error{run.error()};
  if (!out) {
    fail(kInvalid, out.error());
    return {};
  }
  Plan& session = run->session;
  session.out = *out;
  const bool is_cold = state_ == ClusterState::kCold;
  if (is_cold || rows_.back().load != LoadStatus::kCarried) {
    session.idle_p50 = idle_p50_;  // The session waits until the cluster has drained.
  }
  auto callbacks = progress_.callbacks(session, ProgressLine::Runs::kMany);
  callbacks.step = [this](const std::string& text) {
    if (text.starts_with("warming up") || text.starts_with("writing keys")) {
      progress_.notice(text);
    }
  };
  const auto start = Clock::now();
  const run::SessionResult result = measurer_.measure(session, callbacks);
  progress_.close();
  overhead_ = is_cold ? overhead_ : Clock::now() - start - seconds(trial.measure_s);
  if (signals_.stopping() && result.record.safety.status != SafetyStatus::kViolated) {
    status_ = kInterrupted;
  } else if (!result.error) {
    keep(*run, trial, result);
  } else if (result.error->kind == run::SessionFailure::kUsage) {
    fail(kInvalid, result.error->message);
  } else {
    return Error{result.error->message};
  }
  return {};
}

void SearchRunner::keep(const SweepRun& run, const experiment::TrialRequest& trial,
                        const run::SessionResult& result) {
  const auto row = store_row(run.planned.point, result, folder_, to_string(trial.purpose));
  if (!row) {
    return fail(kInvalid, row.error());
  }
  const record::RunRecord& record = result.record;
  if (const auto& warmup = record.auto_warmup) {
    say(stream_, "warm-up {} after {:.0f} s\n", warmup->status, warmup->length_s);
    if (rows_.empty() && seconds(warmup->length_s) > kLongWarmup) {
      warms_again_ = true;
      deadline_ += plan_.is_bench ? load::kWarmupMax : 0s;
    }
  }
  if (rows_.empty()) {
    idle_p50_ = load::Duration{record.cluster.idle_p50_ns.value_or(0)};
    say(stream_, "{}", to_text(trial_table()));
  }
  rows_.push_back(*row);
  // The first overload takes a JVM down new paths, and it discards compiled code.
  const bool is_disturbed =
      row->load == LoadStatus::kOverloaded && std::exchange(warms_again_, false);
  state_ = is_disturbed ? ClusterState::kCold : ClusterState::kWarm;
  print_last_row();
  refusal_.clear();
  for (const record::EventRecord& event : record.cluster.events) {
    refusal_ = event.code.starts_with("refuse") ? event.detail : refusal_;
  }
  if (row->is_violation()) {
    fail(kInvalid, "safety violated: " + row->safety_detail);
  } else if (const auto* quota = finding(record, "quota")) {
    fail(kInvalid, fmt::format("{}; {}", load::words_of(quota->code), quota->remedy));
  } else if (const std::string why = wear(run.session, record); !why.empty()) {
    progress_.notice(fmt::format("{}: {}; continuing on a new cluster", plan_.system, why));
    measurer_.release();
    headroom_ = Headroom::read();
    state_ = ClusterState::kCold;
  }
}

std::string SearchRunner::wear(const Plan& session, const record::RunRecord& record) const {
  if (!session.starts_nodes) {
    return "";
  }
  if (finding(record, "node_exited") != nullptr || finding(record, "node_down") != nullptr) {
    return "a node is down";
  }
  if (const auto& idle = record.cluster.idle_p50_ns;
      idle && !record::is_idle(*idle, idle_p50_.count())) {
    return "the cluster did not drain after an overload";
  }
  const std::string resource = session.fleet ? "" : Headroom::read().depleted_since(headroom_);
  return resource.empty() ? "" : fmt::format("half of the free {} is used up", resource);
}

void SearchRunner::print_last_row() const {
  const analysis::SweepRow& row = rows_.back();
  constexpr double kWithOverhead = 1.4;
  const load::Duration left =
      experiment::next_trial(rows_, plan_.search) && row.trial != "reference"
          ? std::min(seconds(kWithOverhead * experiment::seconds_left(rows_, plan_.search)),
                     deadline_ - Clock::now())
          : 0s;
  Table table = trial_table();
  table.rows.push_back(
      {row.trial, row.offered_per_s ? report::offered_text(*row.offered_per_s) : "closed loop",
       report::offered_text(std::round(row.achieved_per_s.value_or(0))),
       report::millis_text(row.p50_ns), report::millis_text(row.p99_ns),
       outcome_text(analysis::judge_trial(row, plan_.search.target)),
       left > 0s ? sweep::rough_text(left) : "-"});
  say(stream_, "{}", rows_text(table));
  std::fflush(stream_);
}

void SearchRunner::fail(ExitStatus status, const std::string& why) {
  status_ = status;
  problem_ = why;
  progress_.notice(plan_.system + ": " + why);
}

}  // namespace raftperf::cli
