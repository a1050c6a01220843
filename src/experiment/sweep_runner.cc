// SPDX-License-Identifier: Apache-2.0
#include "experiment/sweep_runner.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "analysis/findings.h"
#include "conclude/statements.h"
#include "measure/frozen_nodes.h"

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
                                  const std::vector<std::size_t>& wanted) {
  const std::vector<std::size_t> to_do =
      pairs_ && is_own_here(runs.front().session) ? measure_pairs(runs, wanted) : wanted;
  for (std::size_t position = 0; position < to_do.size() && can_go_on(); ++position) {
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
    measure_point(run);
  }
  outcome_.interrupted = context_.signals.stopping();
  return outcome_;
}

bool SweepRunner::can_go_on() const {
  return !context_.signals.stopping() && outcome_.cannot_go_on.empty() &&
         !(pairs_ && failed_clusters_ >= kFailedClustersMax);
}

void SweepRunner::announce(const std::vector<SweepRun>& runs, const std::vector<std::size_t>& to_do,
                           std::size_t position) const {
  const std::vector<std::size_t> rest(to_do.begin() + static_cast<std::ptrdiff_t>(position),
                                      to_do.end());
  context_.listener.point_started(runs[to_do[position]].planned.point.name(), position,
                                  to_do.size(), expected_time(runs, rest, timetable_));
}

std::optional<run::Plan> SweepRunner::session_of(const SweepRun& run, std::size_t runs) {
  const auto place = folder_.make_room(run.planned.point.name());
  if (!place) {
    outcome_.cannot_go_on = place.error();
    return std::nullopt;
  }
  run::Plan session = run.session;
  session.out = *place;
  if (session.hdr_out) {
    session.hdr_out = *place / session.hdr_out->filename();
  }
  session.idle_p50 = idle_p50(run.planned.point.system);
  if (pairs_) {
    pairs_->lengthen(session, runs);
  }
  return session;
}

void SweepRunner::measure_point(const SweepRun& run) {
  if (const auto session = session_of(run, 1)) {
    const auto start = context_.now();
    const run::SessionResult result = context_.measure(*session);
    take(run, result, context_.now() - start);
  }
}

void SweepRunner::take(const SweepRun& run, const run::SessionResult& result, load::Duration took) {
  time_used_[run.planned.point.system] += took;
  // What such a run measured is in its folder, but it is no point of the sweep.
  if (context_.signals.stopping() && !conclude::is_alarming(result.record)) {
    return;
  }
  if (result.error) {
    return note_failure(run, *result.error);
  }
  timetable_.finished(run.planned.point.system, run.length(), took);
  keep(run, result);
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

void SweepRunner::keep(const SweepRun& run, const run::SessionResult& result) {
  const sweep::Point& point = run.planned.point;
  failures_[point.system] = 0;
  outcome_.problems.erase(point.system);
  const auto stored = store_row(point, result, folder_);
  if (!stored) {
    outcome_.cannot_go_on = stored.error();
    return;
  }
  const analysis::SweepRow& row = *stored;
  ++outcome_.measured;
  failed_clusters_ += row.is_alarming() ? 1 : 0;
  context_.listener.point_ended(result.record);
  if (row.findings.any_means(conclude::InSearch::kEndsCommand)) {
    outcome_.cannot_go_on = "a fault was not healed; repair the cluster";
  }
  // A failure before the load leaves no measurement to doubt.
  if (row.rig == RigStatus::kInvalid && !(row.is_alarming() && row.scheduled == 0U)) {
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
}

}  // namespace raftperf::experiment
