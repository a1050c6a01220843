// SPDX-License-Identifier: Apache-2.0
//
// The part of the runner that keeps track of runs side by side.
#include <fmt/format.h>

#include <utility>

#include "experiment/series/runner.h"

namespace raftperf::experiment {

void Runner::begin_job(Job job) {
  if (!make_room(job.request)) {
    return;
  }
  const std::size_t number = ++jobs_begun_;
  const run::Plan& plan = job.request.plan;
  const bool is_shown = !shown_job_;
  shown_job_ = shown_job_.value_or(number);
  job.begun = series_.now();
  context_.measurer.begin_job(
      number, plan, is_shown ? context_.listener.run_started(plan) : run::SessionCallbacks());
  jobs_.emplace(number, std::move(job));
}

void Runner::await_job(load::Duration at_most) {
  std::optional<run::EndedJob> ended = context_.measurer.await_job(at_most);
  if (!ended) {
    return;
  }
  Job job = std::move(jobs_.extract(ended->number).mapped());
  if (shown_job_ == ended->number) {
    shown_job_.reset();
    context_.listener.run_ended();
  }
  judge_start(job.request, ended->result);
  RunReport report{.outcome = outcome_of(ended->result, series_.is_interrupted()),
                   .result = std::move(ended->result),
                   .took = series_.now() - job.begun,
                   .job = job.request.name};
  if (const std::string reason =
          reason_to_repeat({.request = job.request, .report = &report}, job.attempt++, false);
      !reason.empty() && !series_.is_over()) {
    context_.listener.notice(fmt::format("{}: {}", job.request.plan.system, reason));
    return begin_job(std::move(job));
  }
  settle(job.request, report);
  series_.last_.push_back(std::move(report));
}

void Runner::await_all_jobs() {
  if (!jobs_.empty()) {
    series_.last_.clear();
  }
  while (!jobs_.empty()) {
    await_job(std::chrono::seconds{1});
  }
}

}  // namespace raftperf::experiment
