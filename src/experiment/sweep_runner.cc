// SPDX-License-Identifier: Apache-2.0
#include "experiment/sweep_runner.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "analysis/findings.h"
#include "conclude/statements.h"

namespace raftperf::experiment {
namespace {

/// So often in a row a system may fail to start before the sweep goes on without it.
constexpr int kFailuresMax = 3;

}  // namespace

conclude::Statements statements_of(const SweepOutcome& outcome) {
  conclude::Statements statements;
  const auto add_if = [&statements](bool holds, std::string_view code, const std::string& text) {
    if (holds) {
      statements.push_back(conclude::statement(code, text));
    }
  };
  add_if(outcome.interrupted, "command_interrupted",
         "The sweep was interrupted, so points are missing");
  add_if(outcome.failed > 0, "no_cluster",
         fmt::format("There was no cluster for {} of the points", outcome.failed));
  add_if(outcome.invalid > 0, "runs_invalid",
         fmt::format("The measurement of {} of the points is INVALID", outcome.invalid));
  add_if(!outcome.cannot_go_on.empty(), "not_written",
         "The sweep could not go on: " + outcome.cannot_go_on);
  return statements;
}

SweepOutcome SweepRunner::measure(const std::vector<SweepRun>& runs,
                                  const std::vector<std::size_t>& to_do) {
  for (std::size_t position = 0; position < to_do.size(); ++position) {
    const SweepRun& run = runs[to_do[position]];
    if (failures_[run.planned.point.system] >= kFailuresMax) {
      ++outcome_.failed;
      continue;
    }
    if (const sweep::Point& point = run.planned.point;
        point.repeat > 1 &&
        time_used_[point.system] + timetable_.expected(point.system, run.length()) >
            time_per_system_) {
      context_.listener.notice(fmt::format("{}: skipped to stay within {} per system", point.name(),
                                           sweep::rough_text(time_per_system_)));
      continue;
    }
    announce(runs, to_do, position);
    const bool opens_repeat =
        has_slices_ && position + 1 < to_do.size() &&
        runs[to_do[position + 1]].planned.point.repeat == run.planned.point.repeat;
    measure_point(run, opens_repeat || !held_.empty());
    if (!opens_repeat) {
      finish_repeat();
    }
    outcome_.interrupted = context_.signals.stopping();
    if (outcome_.interrupted || !outcome_.cannot_go_on.empty()) {
      break;
    }
  }
  finish_repeat();
  return outcome_;
}

void SweepRunner::finish_repeat() {
  const std::vector<Unsliced> held = std::exchange(held_, {});
  if (held.size() > 1 && outcome_.cannot_go_on.empty() && !context_.signals.stopping()) {
    const auto outcomes = add_slices(held, context_, folder_);
    if (!outcomes) {
      outcome_.cannot_go_on = outcomes.error();
    }
    for (std::size_t i = 0; outcomes && i < held.size(); ++i) {
      if (const std::string& problem = outcomes->at(i).problem; !problem.empty()) {
        context_.listener.notice(fmt::format("{}: no slices: {}", held[i].row.folder, problem));
      }
    }
  }
  for (std::size_t i = held.size(); i > 0; --i) {  // Selects the first cluster last.
    context_.measurer.select(held[i - 1].cluster);
    context_.measurer.release();
  }
}

void SweepRunner::announce(const std::vector<SweepRun>& runs, const std::vector<std::size_t>& to_do,
                           std::size_t position) const {
  const std::vector<std::size_t> rest(to_do.begin() + static_cast<std::ptrdiff_t>(position),
                                      to_do.end());
  context_.listener.point_started(runs[to_do[position]].planned.point.name(), position,
                                  to_do.size(), expected_time(runs, rest, timetable_));
}

void SweepRunner::measure_point(const SweepRun& run, bool holds) {
  const auto place = folder_.make_room(run.planned.point.name());
  if (!place) {
    outcome_.cannot_go_on = place.error();
    return;
  }
  run::Plan session = run.session;
  session.out = *place;
  if (session.hdr_out) {
    session.hdr_out = *place / session.hdr_out->filename();
  }
  session.idle_p50 = idle_p50(run.planned.point.system);
  if (holds) {
    session.reuses_nodes = true;
    session.idle_p50.reset();
    prepare_for_freeze(session);
    if (!held_.empty() && survives_freeze(held_.front().plan) && !context_.measurer.freeze()) {
      finish_repeat();
    }
    context_.measurer.select(held_.size());
  }
  const auto start = context_.now();
  const run::SessionResult result = context_.measure(session);
  time_used_[run.planned.point.system] += context_.now() - start;
  std::optional<analysis::SweepRow> row;
  // What such a run measured is in its folder, but it is no point of the sweep.
  const bool is_cut_short = context_.signals.stopping() && !conclude::is_alarming(result.record);
  if (!is_cut_short && result.error && !held_.empty()) {
    // Its flags may name a port or a file that only one cluster can have.
    context_.listener.notice(fmt::format("{}: {}; continuing with one cluster at a time",
                                         run.planned.point.name(), result.error->message));
    has_slices_ = false;
    finish_repeat();
    return measure_point(run, false);
  }
  if (!is_cut_short && result.error) {
    note_failure(run, *result.error);
  } else if (!is_cut_short) {
    timetable_.finished(run.planned.point.system, run.length(), context_.now() - start);
    row = keep(run, result);
  }
  if (holds && row && !conclude::is_alarming(result.record)) {
    held_.push_back({held_.size(), std::move(session), result.record, *std::move(row)});
  } else if (holds) {
    context_.measurer.release();
  }
}

/// The fastest that a lone client was before any of the system's runs, those of an earlier session
/// included; 0: there was none.
load::Duration SweepRunner::idle_p50(const std::string& system) const {
  load::Duration least{0};
  for (const analysis::SweepRow& row : folder_.rows()) {
    if (row.system == system && row.idle_p50_ns) {
      const load::Duration p50{*row.idle_p50_ns};
      least = least.count() == 0 ? p50 : std::min(least, p50);
    }
  }
  return least;
}

void SweepRunner::note_failure(const SweepRun& run, const run::SessionError& error) {
  if (error.kind == run::SessionFailure::kUsage) {
    // The options were checked: this is the place for the results, and so for all of them.
    outcome_.cannot_go_on = error.message;
    return;
  }
  ++outcome_.failed;
  const std::string& system = run.planned.point.system;
  outcome_.problems[system] = error.message;
  std::string text = fmt::format("{}: {}", run.planned.point.name(), error.message);
  if (error.kind == run::SessionFailure::kRefused) {
    failures_[system] = kFailuresMax;
    text += fmt::format("; skipping the remaining points of {}", system);
  } else if (++failures_[system] >= kFailuresMax) {
    text += fmt::format("; {} failed {} times in a row and is skipped", system, kFailuresMax);
  }
  context_.listener.notice(text);
}

std::optional<analysis::SweepRow> SweepRunner::keep(const SweepRun& run,
                                                    const run::SessionResult& result) {
  const sweep::Point& point = run.planned.point;
  failures_[point.system] = 0;
  outcome_.problems.erase(point.system);
  const auto stored = store_row(point, result, folder_);
  if (!stored) {
    outcome_.cannot_go_on = stored.error();
    return std::nullopt;
  }
  const analysis::SweepRow& row = *stored;
  ++outcome_.measured;
  context_.listener.point_ended(result.record);
  if (row.findings.any_means(conclude::InSearch::kEndsCommand)) {
    outcome_.cannot_go_on = "a fault was not healed; repair the cluster";
  }
  if (row.rig == RigStatus::kInvalid) {
    ++outcome_.invalid;
    context_.listener.notice(
        fmt::format("{}: INVALID: {}; {}", point.name(), fmt::join(analysis::reasons_of(row), ", "),
                    conclusion_of(conclude::statements_of(result.record)).advice));
    if (row.rig_reasons.any_means(conclude::InSearch::kEndsCommand)) {
      outcome_.cannot_go_on = "the cluster's database has no room for further points";
    }
    if (!row.is_violation() && row.rig_reasons.any_means(conclude::InSearch::kEndsSystem)) {
      failures_[point.system] = kFailuresMax;
      context_.listener.notice("skipping the remaining points of " + point.system);
    }
  }
  return row;
}

}  // namespace raftperf::experiment
