// SPDX-License-Identifier: Apache-2.0
#include "experiment/ab/strategy.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "measure/frozen_nodes.h"

namespace raftperf::experiment {
namespace {

constexpr std::size_t kBuilds = 2;

class AbStrategy {
 public:
  AbStrategy(const Series& series, const SweepSchedule& schedule, std::vector<std::size_t> to_do)
      : series_(series), runs_(schedule.runs), to_do_(std::move(to_do)), sweep_(series, schedule) {}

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
    Order stop_both{.stop = {0, 1}};
    co_yield std::move(stop_both);
    apart_.insert(apart_.end(), to_do_.begin() + static_cast<std::ptrdiff_t>(next), to_do_.end());
    co_yield sweep_.measure(apart_, Need::kEssential);
  }

  [[nodiscard]] SweepOutcome outcome() const { return sweep_.outcome(); }

 private:
  [[nodiscard]] std::uint64_t repeat_of(std::size_t run) const {
    return runs_[run].planned.point.repeat;
  }

  [[nodiscard]] bool can_go_on() const {
    return sweep_.can_go_on() && series_.ending_of(runs_.front().session.system) == nullptr;
  }

  /// In short turns where that is possible, and otherwise one whole run after the other.
  Strategy measure_repeat(std::vector<std::size_t> repeat) {
    const std::size_t at_once =
        can_take_short_turns(runs_[repeat.front()].session) ? repeat.size() : 1;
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

  [[nodiscard]] RunRequest request_of(const SweepRun& run) const {
    RunRequest request = sweep_.request_of(run, (to_do_.size() + 1) / kBuilds);
    request.need = Need::kBesideOthers;
    request.cluster =
        run.planned.point.conditions == runs_.front().planned.point.conditions ? 0 : 1;
    run::Plan& plan = request.plan;
    request.may_freeze = ignores_freeze(plan);
    plan.reuses_nodes = true;
    plan.idle_p50.reset();
    prepare_for_freeze(plan);
    if (series_.cluster(request.cluster).is_up) {
      request.on_new_cluster = [plan] { return plan; };
      plan.auto_warmup = false;
      // A recorded or mixed load counts its times from the start of the warm-up, so it keeps that.
      load::ScheduleOptions& schedule = plan.load.schedule;
      const bool keeps_warmup = schedule.is_changing() || !plan.load.workload.mix.empty();
      schedule.warmup = keeps_warmup ? schedule.warmup : std::min(schedule.warmup, run::kLeadIn);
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
  const std::vector<std::size_t> to_do_;
  SweepStrategy sweep_;
  std::vector<std::size_t> apart_;  ///< The runs that need the machine for their cluster alone.
};

}  // namespace

SweepOutcome run_ab(const SweepSchedule& schedule, const std::vector<std::size_t>& to_do,
                    const Context& context, sweep::SweepFolder& folder) {
  Series series(context, folder);
  AbStrategy strategy(series, schedule, to_do);
  series.run(strategy.measure());
  return strategy.outcome();
}

}  // namespace raftperf::experiment
