// SPDX-License-Identifier: Apache-2.0
#include "experiment/series/runner.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "measure/failed_start.h"

namespace raftperf::experiment {
namespace {

using run::RunOutcome;
using run::SessionFailure;

/// "words; advice" of the first reason against the measurement that has this meaning, or empty.
std::string reason_that(conclude::InSearch meaning, const record::RunRecord& record) {
  for (const record::FindingRecord& reason : record.rig.reasons) {
    if (const conclude::Definition definition = conclude::definition_of(reason.code);
        definition.in_search == meaning && definition.effect != conclude::Effect::kViolation) {
      return fmt::format("{}; {}", definition.words, reason.remedy);
    }
  }
  return "";
}

}  // namespace

void Runner::carry_out(Order order) {
  for (const std::filesystem::path& folder : order.discard) {
    discard(folder);
  }
  stop(order.stop);
  for (const std::size_t cluster : order.may_freeze) {
    if (const auto last = last_on_cluster_.find(cluster); last != last_on_cluster_.end()) {
      last->second.may_freeze = true;
    }
  }
  if (!order.runs.empty()) {
    measure(std::move(order.runs));
  }
  for (RunRequest& request : order.jobs) {
    begin_job({.request = std::move(request)});
  }
  if (order.awaits_job) {
    series_.last_.clear();
    await_job(*order.awaits_job);
  }
}

void Runner::measure(std::vector<RunRequest> requests) {
  series_.last_.assign(requests.size(), {});
  std::vector<Pending> pending;
  for (std::size_t i = 0; i < requests.size(); ++i) {
    RunReport& report = series_.last_[i];
    if (const Ending* ending = series_.ending_of(requests[i].plan.system)) {
      report.outcome = RunOutcome::kEnvironmentFailed;
      report.result.error = {SessionFailure::kRefused, ending->why};
    } else {
      pending.push_back({.request = std::move(requests[i]), .report = &report});
    }
  }
  for (int number = 1; !pending.empty() && !series_.is_over(); ++number) {
    attempt(pending, number);
  }
  for (const Pending& abandoned : pending) {
    abandoned.report->outcome = RunOutcome::kInterrupted;
  }
}

void Runner::attempt(std::vector<Pending>& pending, int number) {
  for (Pending& each : pending) {
    const ClusterCondition cluster = series_.cluster(each.request.cluster);
    if (number > 1 && !cluster.is_up && each.request.on_new_cluster) {
      each.request.plan = each.request.on_new_cluster();
    }
    each.follows_freeze = cluster.is_frozen;
    if (!make_room(each.request)) {
      return;
    }
  }
  freeze_others(pending);
  const auto start = series_.now();
  std::vector<run::SessionResult> results = call_measurer(pending);
  CHECK(results.size() == pending.size());
  const load::Duration took = (series_.now() - start) / std::ssize(pending);
  std::vector<std::string> reasons;
  for (std::size_t i = 0; i < pending.size(); ++i) {
    RunReport& report = *pending[i].report;
    judge_start(pending[i].request, results[i]);
    report = {.outcome = outcome_of(results[i], series_.is_interrupted()),
              .result = std::move(results[i]),
              .took = took,
              .wasted = report.wasted + report.took};
    note_cluster(pending[i]);
    reasons.push_back(reason_to_repeat(pending[i], number, pending.size() == 1));
  }
  // Interleaved runs are comparable only with each other, so they are repeated together.
  const bool repeats_any = std::ranges::count(reasons, "") < std::ssize(reasons);
  std::vector<Pending> again;
  for (std::size_t i = 0; i < pending.size(); ++i) {
    if (!reasons[i].empty()) {
      context_.listener.notice(fmt::format("{}: {}", pending[i].request.plan.system, reasons[i]));
    }
    if (!reasons[i].empty() ||
        (repeats_any && pending[i].report->outcome == RunOutcome::kMeasured)) {
      again.push_back(std::move(pending[i]));
    } else {
      settle(pending[i].request, *pending[i].report);
    }
  }
  pending = std::move(again);
}

std::vector<run::SessionResult> Runner::call_measurer(std::span<const Pending> pending) {
  std::vector<run::SlicedPlan> plans;
  for (const Pending& each : pending) {
    plans.push_back({.cluster = each.request.cluster,
                     .plan = each.request.plan,
                     .callbacks = context_.listener.run_started(each.request.plan)});
  }
  std::vector<run::SessionResult> results;
  if (plans.size() == 1) {
    context_.measurer.select(plans.front().cluster);
    results.push_back(context_.measurer.measure(plans.front().plan, plans.front().callbacks));
  } else {
    results = context_.measurer.measure_in_slices(plans);
  }
  context_.listener.run_ended();
  return results;
}

std::string Runner::reason_to_repeat(const Pending& run, int attempt, bool is_alone) {
  const run::SessionResult& result = run.report->result;
  if (run.report->outcome == RunOutcome::kMeasured) {
    return is_alone && run.follows_freeze && result.record.cluster.leader_changes > 0
               ? "an election followed the freeze; repeating the trial"
               : "";
  }
  if (run.report->outcome != RunOutcome::kEnvironmentFailed || !run.request.plan.starts_nodes) {
    return "";  // Only a cluster of our own can be replaced.
  }
  // A second start tells whether the system or its configuration is at fault.
  const bool is_uncertain = result.error->kind == SessionFailure::kNotStarted;
  const Need need = run.request.need;
  const int attempts = !is_uncertain && result.error->kind != SessionFailure::kCluster ? 1
                       : is_uncertain || need == Need::kBesideOthers                   ? 2
                       : need == Need::kEssential                                      ? kTriesMax
                                                                                       : 1;
  const std::string& message = result.error->message;
  return attempt < attempts ? message.substr(0, message.find('\n')) + "; trying again" : "";
}

void Runner::settle(const RunRequest& request, RunReport& report) {
  switch (report.outcome) {
    case RunOutcome::kInterrupted:
      break;  // What it measured is in its directory, but it is no part of the series.
    case RunOutcome::kWrongUsage:
      give_up(request, Ending::Reason::kUsage, report.result.error->message);
      break;
    case RunOutcome::kEnvironmentFailed:
      note_miss(request, *report.result.error);
      break;
    case RunOutcome::kMeasured:
    case RunOutcome::kSystemFailed:
      report.row = store(request, report.result);
      note_findings(request, report);
      break;
  }
}

void Runner::note_miss(const RunRequest& request, const run::SessionError& error) {
  // In a table, every directory is a run with a record.
  if (const auto kept =
          series_.table_ == nullptr ? write_logs(error, request.plan.out.value()) : Result<void>();
      !kept) {
    series_.problem_ = kept.error();
  }
  const bool is_lasting = error.kind == SessionFailure::kRefused;
  if (is_lasting && request.may_not_fit) {
    return;
  }
  if (request.need == Need::kBesideOthers && !is_lasting && are_others_up(request.cluster)) {
    set_failed_start_aside(request, error);
  } else if (request.need != Need::kOptional || is_lasting ||
             ++tallies_[request.plan.system].misses_in_a_row >= kTriesMax) {
    give_up(request, Ending::Reason::kNoCluster, error.message);
  }
}

void Runner::note_findings(const RunRequest& request, RunReport& report) {
  using conclude::InSearch;
  const record::RunRecord& record = report.result.record;
  const analysis::SweepRow row = analysis::sweep_row(record);
  Tally& tally = tallies_[request.plan.system];
  tally.misses_in_a_row = 0;
  tally.failures += row.is_alarming() ? 1 : 0;
  report.spent_cluster = request.plan.starts_nodes &&
                         (row.is_alarming() || row.findings.any_means(InSearch::kReplacesCluster) ||
                          row.rig_reasons.any_means(InSearch::kReplacesCluster));
  if (report.spent_cluster) {
    release(request.cluster);
  }
  if (row.findings.has("heal_failed")) {
    series_.problem_ = "a fault was not healed; repair the cluster";
  } else if (const std::string full = reason_that(InSearch::kEndsCommand, record); !full.empty()) {
    give_up(request, Ending::Reason::kNoMoreLoad, full);
  } else if (const std::string denied = reason_that(InSearch::kEndsSystem, record);
             !denied.empty()) {
    give_up(request, Ending::Reason::kNoCluster, denied);
  } else if (request.need != Need::kOptional && tally.failures >= kTriesMax) {
    give_up(request, Ending::Reason::kKeepsFailing, fmt::format("it failed {} times", kTriesMax));
  }
}

void Runner::give_up(const RunRequest& request, Ending::Reason reason, const std::string& why) {
  series_.endings_.try_emplace(request.plan.system, Ending{.reason = reason, .why = why});
}

}  // namespace raftperf::experiment
