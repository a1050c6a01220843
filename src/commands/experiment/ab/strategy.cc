// SPDX-License-Identifier: Apache-2.0
#include "experiment/ab/strategy.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "analysis/slice_check.h"
#include "analysis/trial.h"
#include "measure/frozen_nodes.h"

namespace raftperf::experiment {
namespace {

constexpr std::size_t kBuilds = 2;
constexpr const char* kContinuousSuffix = "-plain";
constexpr auto kCheckLeadIn =
    std::chrono::round<load::Duration>(std::chrono::duration<double>(analysis::kCheckLeadInS));
constexpr auto kCheckMeasure =
    std::chrono::round<load::Duration>(std::chrono::duration<double>(analysis::kCheckMeasureS));

const std::string& side_value(const SweepRun& run) { return run.planned.point.values.front().text; }

class AbStrategy {
 public:
  AbStrategy(const Series& series, const SweepSchedule& schedule, std::vector<std::size_t> to_do)
      : series_(series),
        runs_(schedule.runs),
        margin_(schedule.pairs ? schedule.pairs->margin : std::nullopt),
        to_do_(std::move(to_do)),
        sweep_(series, schedule) {}

  Strategy measure() {
    std::size_t next = 0;
    while (next < to_do_.size() && runs_.front().session.starts_here() && apart_.empty() &&
           can_go_on()) {
      sweep_.announce(to_do_, next);
      std::vector<std::size_t> repeat{to_do_[next++]};
      if (next < to_do_.size() && repeat_of(to_do_[next]) == repeat_of(repeat.front())) {
        repeat.push_back(to_do_[next++]);
      }
      co_yield measure_repeat(repeat);
    }
    if (apart_.empty() && runs_.front().session.starts_here()) {
      co_yield check_slices();
    }
    Order stop_both{.stop = {0, 1}};
    co_yield std::move(stop_both);
    apart_.insert(apart_.end(), to_do_.begin() + static_cast<std::ptrdiff_t>(next), to_do_.end());
    co_yield sweep_.measure(apart_, Need::kEssential);
  }

  [[nodiscard]] SweepOutcome outcome() const {
    SweepOutcome outcome = sweep_.outcome();
    outcome.added = continuous_runs_;
    return outcome;
  }

 private:
  [[nodiscard]] std::uint64_t repeat_of(std::size_t run) const {
    return runs_[run].planned.point.repeat;
  }

  [[nodiscard]] bool can_go_on() const {
    return sweep_.can_go_on() && series_.ending_of(runs_.front().session.system) == nullptr;
  }

  /// Measures one repeat in time slices if possible, and otherwise one whole run after the other.
  Strategy measure_repeat(std::vector<std::size_t> repeat) {
    const std::size_t at_once = can_be_sliced(runs_[repeat.front()].session) ? repeat.size() : 1;
    for (std::size_t first = 0; first < repeat.size(); first += at_once) {
      Order order;
      for (std::size_t i = 0; i < at_once; ++i) {
        order.runs.push_back(request_of(runs_[repeat[first + i]]));
      }
      co_yield std::move(order);
      for (std::size_t i = 0; i < at_once; ++i) {
        take(repeat[first + i], series_.last()[i]);
      }
    }
  }

  /// Makes the continuous runs that the rows so far call for, and that earlier sessions did not
  /// make.
  Strategy check_slices() {
    const std::uint64_t repeats = runs_.size() / kBuilds;
    const analysis::SliceCheck at_rest = analysis::check_slices(series_.rows());
    if (at_rest.had_slices && !is_contradicted(at_rest)) {
      co_yield measure_continuous(1, std::min(repeats, analysis::kCheckRounds));
    }
    if (const auto check = analysis::check_slices(series_.rows(), margin_);
        is_contradicted(check)) {
      co_yield measure_continuous(analysis::kCheckRounds + 1, repeats);
    }
  }

  static bool is_contradicted(const analysis::SliceCheck& check) {
    return check.overrules || !check.contradictions.empty();
  }

  /// Rounds of one continuous run for each build. The builds alternate in going first.
  Strategy measure_continuous(std::uint64_t first, std::uint64_t rounds) {
    std::vector<SweepRun> missing;
    for (std::uint64_t round = first; round < first + rounds; ++round) {
      for (std::size_t i = 0; i < kBuilds; ++i) {
        SweepRun run = runs_[(round + i + 1) % kBuilds];
        run.planned.point.conditions += kContinuousSuffix;
        run.planned.point.repeat = round;
        const auto row = std::ranges::find(series_.rows(), run.planned.point.name(),
                                           &analysis::SweepRow::folder);
        if (row == series_.rows().end() || row->rig == RigStatus::kInvalid) {
          missing.push_back(std::move(run));
        }
      }
    }
    // After a failure, no result can change the verdict.
    for (std::size_t i = 0; i < missing.size() && can_go_on() &&
                            std::ranges::none_of(series_.rows(), &analysis::SweepRow::is_alarming);
         ++i) {
      Order order = continuous_order(missing[i]);
      const load::ScheduleOptions& schedule = order.runs.front().plan.load.schedule;
      series_.listener().point_started(
          missing[i].planned.point.name(), i, missing.size(),
          (schedule.warmup + schedule.measure) * static_cast<std::int64_t>(missing.size() - i));
      ++continuous_runs_;
      co_yield std::move(order);
      sweep_.take(missing[i], series_.last().front());
    }
  }

  /// The other build is frozen. If it cannot be, it idles during the check, which follows only if
  /// neither is busier when idle, and each run that replaces the time slices gets the machine
  /// alone.
  [[nodiscard]] Order continuous_order(const SweepRun& run) const {
    const bool is_check = run.planned.point.repeat <= analysis::kCheckRounds;
    const run::Plan& planned = run.session;
    // A thaw can move the leader.
    const bool can_freeze =
        survives_freeze(planned) && (!planned.leader_wanted || planned.can_move_leader);
    Order order;
    RunRequest request;
    if (is_check || can_freeze) {
      request = request_of(run);
      request.may_freeze = request.may_freeze || can_freeze;
      order.may_freeze.assign(can_freeze ? 1 : 0, 1 - request.cluster);
      load::ScheduleOptions& schedule = request.plan.load.schedule;
      const bool is_brief = is_check && series_.cluster(request.cluster).is_up;
      schedule.warmup = std::max(is_brief ? load::Duration{0} : planned.load.schedule.warmup,
                                 has_own_times(planned) ? load::Duration{0} : kCheckLeadIn);
      schedule.measure = is_check ? kCheckMeasure : schedule.measure;
    } else {
      request = sweep_.request_of(run, 1);
      order.stop = {0, 1};
    }
    request.trial = [](const analysis::SweepRow& /*row*/) {
      return std::string(to_string(analysis::Purpose::kContinuous));
    };
    order.runs.push_back(std::move(request));
    return order;
  }

  /// A recorded or mixed load counts its times from the start of the warm-up, so it keeps that.
  static bool has_own_times(const run::Plan& plan) {
    return plan.load.schedule.is_changing() || !plan.load.workload.mix.empty();
  }

  [[nodiscard]] RunRequest request_of(const SweepRun& run) const {
    RunRequest request =
        sweep_.request_of(run, ((to_do_.empty() ? runs_.size() : to_do_.size()) + 1) / kBuilds);
    request.need = Need::kBesideOthers;
    request.cluster = side_value(run) == side_value(runs_.front()) ? 0 : 1;
    run::Plan& plan = request.plan;
    request.may_freeze = ignores_freeze(plan);
    plan.reuses_nodes = true;
    plan.idle_p50.reset();
    prepare_for_freeze(plan);
    if (series_.cluster(request.cluster).is_up) {
      request.on_new_cluster = [plan] { return plan; };
      plan.auto_warmup = false;
      load::Duration& warmup = plan.load.schedule.warmup;
      warmup = has_own_times(plan) ? warmup : std::min(warmup, run::kLeadIn);
    }
    return request;
  }

  void take(std::size_t index, const RunReport& report) {
    const SweepRun& run = runs_[index];
    if (report.outcome == run::RunOutcome::kEnvironmentFailed &&
        series_.ending_of(run.session.system) == nullptr) {
      series_.listener().notice(fmt::format("{}: {}; continuing with one cluster at a time",
                                            run.planned.point.name(),
                                            report.result.error->message));
      apart_.push_back(index);
    } else {
      sweep_.take(run, report);
    }
  }

  const Series& series_;
  const std::vector<SweepRun>& runs_;
  const std::optional<double> margin_;
  const std::vector<std::size_t> to_do_;
  SweepStrategy sweep_;
  std::vector<std::size_t> apart_;  ///< The runs that need the machine for their cluster alone.
  std::size_t continuous_runs_ = 0;
};

}  // namespace

load::Duration check_time(const SweepSchedule& schedule) {
  const auto runs = std::min<std::size_t>(schedule.runs.size(), kBuilds * analysis::kCheckRounds);
  return can_be_sliced(schedule.runs.front().session)
             ? (kCheckLeadIn + kCheckMeasure) * static_cast<std::int64_t>(runs)
             : load::Duration{0};
}

SweepOutcome run_ab(const SweepSchedule& schedule, const std::vector<std::size_t>& to_do,
                    const Context& context, sweep::SweepFolder& folder) {
  Series series(context, folder);
  AbStrategy strategy(series, schedule, to_do);
  series.run(strategy.measure());
  return strategy.outcome();
}

}  // namespace raftperf::experiment
