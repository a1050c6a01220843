// SPDX-License-Identifier: Apache-2.0
//
// The part of a sweep runner that compares two builds on clusters that stay up.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "conclude/statements.h"
#include "experiment/inspection.h"
#include "experiment/sweep_runner.h"
#include "measure/frozen_nodes.h"

namespace raftperf::experiment {
namespace {

/// In short turns where that is possible, and otherwise one whole run after the other.
std::vector<run::SessionResult> measure_alternately(const std::vector<run::TurnPlan>& plans,
                                                    const Context& context) {
  if (plans.size() > 1 && can_take_short_turns(plans.front().plan)) {
    return context.measure_in_turns(plans);
  }
  std::vector<run::SessionResult> results;
  for (const run::TurnPlan& each : plans) {
    context.measurer.select(each.cluster);
    results.push_back(context.measure(each.plan));
    if (ignores_freeze(each.plan)) {
      context.measurer.freeze();
    }
  }
  return results;
}

}  // namespace

std::vector<std::size_t> SweepRunner::measure_pairs(const std::vector<SweepRun>& runs,
                                                    const std::vector<std::size_t>& to_do) {
  std::vector<std::size_t> left;
  auto next = to_do.begin();
  while (next != to_do.end() && left.empty() && can_go_on()) {
    announce(runs, to_do, static_cast<std::size_t>(next - to_do.begin()));
    const auto end = std::find_if(next, to_do.end(), [&](std::size_t i) {
      return runs[i].planned.point.repeat != runs[*next].planned.point.repeat;
    });
    left = measure_repeat(runs, {next, end}, (to_do.size() + 1) / 2);
    next = end;
  }
  for (const auto& [cluster, last] : std::exchange(held_, {})) {
    context_.measurer.select(cluster);
    if (const auto done = inspect_after(last, context_, folder_); !done) {
      outcome_.cannot_go_on = done.error();
    }
    context_.measurer.release();
  }
  left.insert(left.end(), next, to_do.end());
  return left;
}

std::vector<std::size_t> SweepRunner::measure_repeat(const std::vector<SweepRun>& runs,
                                                     std::span<const std::size_t> repeat,
                                                     std::size_t repeats) {
  std::vector<run::TurnPlan> plans;
  for (const std::size_t i : repeat) {
    auto session = session_of(runs[i], repeats);
    if (!session) {
      return {};
    }
    const std::size_t cluster =
        runs[i].planned.point.conditions == runs.front().planned.point.conditions ? 0 : 1;
    session->reuses_nodes = true;
    session->idle_p50.reset();
    prepare_for_freeze(*session);
    // A recorded or mixed load counts its times from the start of the warm-up, so it keeps that.
    if (load::ScheduleOptions& schedule = session->load.schedule; held_.contains(cluster)) {
      session->auto_warmup = false;
      const bool keeps_warmup = schedule.is_changing() || !session->load.workload.mix.empty();
      schedule.warmup = keeps_warmup ? schedule.warmup : std::min(schedule.warmup, run::kLeadIn);
    }
    plans.push_back({.cluster = cluster, .plan = *std::move(session)});
  }
  const auto start = context_.now();
  const std::vector<run::SessionResult> results = measure_alternately(plans, context_);
  const load::Duration took = (context_.now() - start) / std::ssize(plans);
  std::vector<std::size_t> left;
  for (std::size_t i = 0; i < plans.size(); ++i) {
    const SweepRun& run = runs[repeat[i]];
    const run::SessionResult& result = results[i];
    if (result.error && !context_.signals.stopping()) {
      // Its flags may name a port or a file that only one cluster can have.
      context_.listener.notice(fmt::format("{}: {}; continuing with one cluster at a time",
                                           run.planned.point.name(), result.error->message));
      left.push_back(repeat[i]);
    } else {
      take(run, result, took);
    }
    held_[plans[i].cluster] = {.planned = run.planned, .session = plans[i].plan};
    if (result.error || conclude::is_alarming(result.record)) {
      held_.erase(plans[i].cluster);
      context_.measurer.select(plans[i].cluster);
      context_.measurer.release();
    }
  }
  return left;
}

}  // namespace raftperf::experiment
