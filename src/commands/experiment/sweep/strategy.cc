// SPDX-License-Identifier: Apache-2.0
#include "experiment/sweep/strategy.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <utility>

#include "analysis/client_limit.h"
#include "analysis/findings.h"
#include "analysis/group_curves.h"
#include "base/numbers.h"
#include "conclude/statements.h"

namespace raftperf::experiment {

namespace {

/// What has been measured of the run's curve over groups; none unless its plan stops at the end.
std::optional<analysis::GroupCurve> curve_of(const SweepRun& run,
                                             const std::vector<analysis::SweepRow>& all) {
  if (!run.planned.point.stops_at_group_limit) {
    return std::nullopt;
  }
  std::vector<analysis::SweepRow> rows;
  std::ranges::copy_if(all, std::back_inserter(rows), [&run](const analysis::SweepRow& row) {
    return row.active_groups.value_or(1) == run.session.groups.active;
  });
  const analysis::Conditions own = analysis::apart_from_groups(run.planned.conditions);
  for (analysis::GroupCurve& curve : analysis::group_curves(rows, run.session.target)) {
    if (curve.conditions.variant == own.variant && differences(curve.conditions, own).empty() &&
        curve.offered_per_s.value_or(0) == run.planned.rate_per_s) {
      return std::move(curve);
    }
  }
  return std::nullopt;
}

}  // namespace

Strategy SweepStrategy::measure(std::vector<std::size_t> to_do, Need need) {
  for (std::size_t position = 0; position < to_do.size() && can_go_on(); ++position) {
    const SweepRun& run = schedule_.runs[to_do[position]];
    const sweep::Point& point = run.planned.point;
    if (series_.ending_of(run.session.system) != nullptr) {
      ++outcome_.failed;
    } else if (is_beyond_end(run)) {
      ++outcome_.beyond_end;
    } else if (point.repeat > 1 &&
               time_used_[point.system] + timetable_.expected(point.system, run.length()) >
                   schedule_.time_per_system) {
      series_.listener().notice(fmt::format("{}: skipped to stay within {} per system",
                                            point.name(),
                                            sweep::rough_text(schedule_.time_per_system)));
    } else {
      announce(to_do, position);
      RunRequest request = request_of(run, 1);
      request.need = need;
      co_yield to_measure(std::move(request));
      take(run, series_.last().front());
    }
  }
}

bool SweepStrategy::is_beyond_end(const SweepRun& run) const {
  const sweep::Point& point = run.planned.point;
  if (point.stops_at_client_limit &&
      is_beyond_client(run.planned, analysis::client_limits_of(series_.rows()))) {
    return true;
  }
  const auto curve = curve_of(run, series_.rows());
  const std::uint32_t count = run.session.groups.count;
  return curve && (curve->ends_before(count) ||
                   (unfit_.contains(point.system) && count >= unfit_.at(point.system)));
}

bool SweepStrategy::can_go_on() const {
  return !series_.is_over() && outcome_.cannot_go_on.empty() && !keeps_failing_;
}

void SweepStrategy::announce(std::span<const std::size_t> to_do, std::size_t position) const {
  const std::span<const std::size_t> rest = to_do.subspan(position);
  series_.listener().point_started(
      schedule_.runs[rest.front()].planned.point.name(), position, to_do.size(),
      expected_time(schedule_.runs, {rest.begin(), rest.end()}, timetable_));
}

RunRequest SweepStrategy::request_of(const SweepRun& run, std::size_t runs) const {
  RunRequest request = run.request();
  request.may_not_fit = curve_of(run, series_.rows()).has_value();
  request.plan.idle_p50 = idle_p50(run.planned.point.system);
  if (schedule_.pairs) {
    schedule_.pairs->lengthen(request.plan, runs);
  }
  return request;
}

/// The lowest p50 of a single client before any of the system's runs, those of an earlier session
/// included; 0: there was none.
load::Duration SweepStrategy::idle_p50(const std::string& system) const {
  load::Duration least{0};
  for (const analysis::SweepRow& row : series_.rows()) {
    if (row.system == system && row.idle_p50_ns) {
      const load::Duration p50{*row.idle_p50_ns};
      least = least.count() == 0 ? p50 : std::min(least, p50);
    }
  }
  return least;
}

void SweepStrategy::take(const SweepRun& run, const RunReport& report) {
  const sweep::Point& point = run.planned.point;
  time_used_[point.system] += report.took + report.wasted;
  const Ending* ending = series_.ending_of(run.session.system);
  const bool skips_rest = ending != nullptr && ending->reason == Ending::Reason::kNoCluster;
  const std::string skipping = "skipping the remaining points of " + point.system;
  if (report.row) {
    timetable_.finished(point.system, run.length(), report.took);
    take_row(run, report);
    if (skips_rest) {
      series_.listener().notice(skipping);
    }
  } else if (report.outcome == run::RunOutcome::kEnvironmentFailed &&
             report.result.error->kind == run::SessionFailure::kRefused &&
             curve_of(run, series_.rows())) {
    ++outcome_.beyond_end;
    unfit_[point.system] = run.session.groups.count;
    series_.listener().notice(fmt::format("{}: {}", point.name(), report.result.error->message));
  } else if (report.outcome == run::RunOutcome::kEnvironmentFailed) {
    ++outcome_.failed;
    const std::string& why = outcome_.problems[point.system] = report.result.error->message;
    series_.listener().notice(
        fmt::format("{}: {}{}", point.name(), why, skips_rest ? "; " + skipping : ""));
  }
  if (ending != nullptr && ending->reason == Ending::Reason::kKeepsFailing) {
    keeps_failing_ = true;
  } else if (ending != nullptr && !skips_rest) {
    outcome_.cannot_go_on = ending->reason == Ending::Reason::kNoMoreLoad
                                ? "the cluster's database has no room for further points"
                                : ending->why;
  }
}

void SweepStrategy::take_row(const SweepRun& run, const RunReport& report) {
  const sweep::Point& point = run.planned.point;
  const analysis::SweepRow& row = *report.row;
  outcome_.problems.erase(point.system);
  ++outcome_.measured;
  series_.listener().point_ended(report.result.record);
  // A failure before the load leaves no measurement that could be INVALID.
  if (row.rig == RigStatus::kInvalid && !(row.is_alarming() && row.scheduled == 0U)) {
    ++outcome_.invalid;
    invalid_.push_back(run.planned);
    series_.listener().notice(
        fmt::format("{}: INVALID: {}; {}", point.name(), fmt::join(analysis::reasons_of(row), ", "),
                    conclusion_of(conclude::statements_of(report.result.record)).advice));
  }
}

/// The run that found the client's limit is INVALID, and is what the plan asked for.
void SweepStrategy::end_curves(SweepOutcome& outcome) const {
  const auto limits = analysis::client_limits_of(series_.rows());
  for (const sweep::PlannedPoint& planned : invalid_) {
    if (is_beyond_client(planned, limits)) {
      --outcome.measured;
      --outcome.invalid;
      ++outcome.beyond_end;
    }
  }
  std::set<std::string> ends;
  for (const auto& [conditions, rate] : limits) {
    ends.insert(fmt::format("{} to {}", report::offered_text(rate), conditions.system));
  }
  if (!ends.empty() && schedule_.runs.front().planned.point.stops_at_client_limit) {
    outcome.statements.push_back(conclude::statement(
        "client_limit",
        fmt::format("The client could not offer {}, so {} there", fmt::join(ends, " or "),
                    ends.size() == 1 ? "that curve ends" : "those curves end")));
  }
}

SweepOutcome SweepStrategy::outcome() const {
  SweepOutcome outcome = outcome_;
  end_curves(outcome);
  outcome.interrupted = series_.is_interrupted();
  outcome.cannot_go_on = series_.problem().empty() ? outcome.cannot_go_on : series_.problem();
  const auto add_if = [&outcome](bool holds, std::string_view code, const std::string& text) {
    if (holds) {
      outcome.statements.push_back(conclude::statement(code, text));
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
  outcome.statements = series_.completed(std::move(outcome.statements));
  return outcome;
}

SweepOutcome run_sweep(const SweepSchedule& schedule, const std::vector<std::size_t>& to_do,
                       const Context& context, sweep::SweepFolder& folder) {
  Series series(context, folder);
  SweepStrategy strategy(series, schedule);
  series.run(strategy.measure(to_do, Need::kOptional));
  return strategy.outcome();
}

}  // namespace raftperf::experiment
