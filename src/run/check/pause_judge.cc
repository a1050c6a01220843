// SPDX-License-Identifier: Apache-2.0
#include "check/pause_judge.h"

#include <algorithm>
#include <map>

#include "check/margins.h"
#include "metrics/outage_bound.h"

namespace raftperf::load {
namespace {

using diagnose::seconds_of;

constexpr double kPausedShareInvalid = 0.1;

std::string_view code_for(const WatchedMachine* machine) {
  return machine == nullptr     ? "client_paused"
         : machine->quota_cores ? "quota_pauses"
                                : "machine_pauses";
}

/// Nothing up to kPausedShareNoted, and a note up to `margin`.
std::optional<Finding> weighed(std::string_view code, double paused, double margin) {
  if (paused <= std::min(margin, kPausedShareNoted)) {
    return std::nullopt;
  }
  return Finding{code, 100 * paused, 100 * margin, "%",
                 paused > margin ? Weight::kFull : Weight::kNote};
}

/// Keeps the weightier of two findings about the same subject, or the earlier of equal ones.
void merge(std::vector<Finding>& findings, const std::optional<Finding>& other) {
  if (!other) {
    return;
  }
  const auto same = std::ranges::find_if(findings, [&other](const Finding& each) {
    return conclude::is_machine_pause(each.code) == conclude::is_machine_pause(other->code);
  });
  if (same == findings.end()) {
    findings.push_back(*other);
  } else if (other->weight > same->weight) {
    *same = *other;
  }
}

bool is_invalid_by_lateness(const RigJudgement& verdict) {
  return verdict.status == RigStatus::kInvalid &&
         std::ranges::all_of(verdict.reasons, [](const Finding& reason) {
           return reason.effect() > conclude::Effect::kInvalid ||
                  conclude::definition_of(reason.code).in_search == conclude::InSearch::kOnlyWorse;
         });
}

}  // namespace

PauseJudge::PauseJudge(const Summary& summary, const Surroundings& surroundings, LoadStatus load)
    : summary_(summary),
      surroundings_(surroundings),
      load_(load),
      stalls_(diagnose::find_stalls(summary, surroundings.machines)) {}

std::vector<Finding> PauseJudge::findings(const Part& part, const RigJudgement& so_far) const {
  std::vector<Finding> found;
  for (const WatchedMachine& machine : surroundings_.machines) {
    merge(found, machine.is_decisive ? of_lost_time(machine, part.time) : std::nullopt);
  }
  // The load generator's own pauses need no second finding where its lateness has one, as it
  // always has in a closed loop, whose responses are read late.
  const bool is_client_unblamed =
      summary_.mode == LoadMode::kOpen && so_far.status == RigStatus::kValid;
  if (const auto tail = of_tail(part);
      tail && (conclude::is_machine_pause(tail->code) || is_client_unblamed)) {
    merge(found, tail);
  }
  const bool stood_with_machine =
      2 * own_machine_share() * summary_.measure_s() > seconds_of(summary_.paused);
  if (auto client = summary_.steps.empty() ? of_client(so_far.status) : std::nullopt) {
    client->code = code_for(stood_with_machine ? &surroundings_.machines.front() : nullptr);
    merge(found, client);
  }
  for (Finding& finding : found) {
    if (conclude::is_machine_pause(finding.code) && finding.weight == Weight::kFull &&
        stood_with_machine && is_invalid_by_lateness(so_far)) {
      finding.weight = Weight::kSevere;  // It is the cause.
    }
  }
  return found;
}

double PauseJudge::own_machine_share() const {
  const double measure_s = summary_.measure_s();
  if (surroundings_.machines.empty() || measure_s <= 0) {
    return 0;
  }
  return diagnose::spans_of(surroundings_.machines.front().pauses, summary_.window)
             .overlap({0, measure_s}) /
         measure_s;
}

/// In an open loop, schedule lag shows a pause of the client. In a closed one no operation is due
/// while the client stands still: the rate falls, and every percentile stays.
std::optional<Finding> PauseJudge::of_client(RigStatus so_far) const {
  const double measure_s = summary_.measure_s();
  const double paused = measure_s > 0 ? seconds_of(summary_.paused) / measure_s : 0;
  const bool closed = summary_.mode == LoadMode::kClosed;
  // In an open loop the pause is the cause of the lateness that has made the run INVALID.
  if ((closed || so_far == RigStatus::kInvalid) && paused > kPausedShareInvalid) {
    return Finding{"client_paused", 100 * paused, 100 * kPausedShareInvalid, "%", Weight::kSevere};
  }
  // In either loop the pause may be reported as an outage of the cluster.
  if (const auto outage = summary_.outage(); outage && load_ == LoadStatus::kCarried &&
                                             so_far == RigStatus::kValid &&
                                             2 * summary_.paused > outage->end - outage->start) {
    return Finding{"client_paused", 100 * paused,
                   50 * seconds_of(outage->end - outage->start) / measure_s, "%"};
  }
  if (!closed) {
    return std::nullopt;
  }
  // No operation waits meanwhile, so a long one is no outage, but it leaves the same gap.
  const Duration usual = summary_.usual_latency().value_or(Duration{0});
  const Duration least = std::max(kOutageMin, kUsualLatencies * usual);
  const bool leaves_gap = std::ranges::any_of(
      summary_.client_pauses, [least](const Pause& each) { return each.length() >= least; });
  return weighed("client_paused", paused, leaves_gap ? kPausedShareNoted : kThroughputMargin);
}

/// Lost time lowers the throughput, lengthens every queue, and adds to an outage.
std::optional<Finding> PauseJudge::of_lost_time(const WatchedMachine& machine,
                                                diagnose::Span time) const {
  if (time.length() <= 0) {
    return std::nullopt;
  }
  const diagnose::Spans pauses = diagnose::spans_of(machine.pauses, summary_.window);
  double margin = lost_time_margin(summary_.mode, load_);
  if (const auto longest = summary_.outage()) {
    const diagnose::Span outage{seconds_of(longest->start - summary_.window.start),
                                seconds_of(longest->end - summary_.window.start)};
    const double allowed_s = kLatencyShareMargin * outage.length();
    if (pauses.overlap({std::max(outage.from, time.from), std::min(outage.to, time.to)}) >
        allowed_s) {
      margin = std::min(margin, allowed_s / time.length());
    }
  }
  return weighed(code_for(&machine), pauses.overlap(time) / time.length(), margin);
}

/// The finding names what stalled the operations for longest. Its numbers are the percentile, and
/// the most that would have been within the margin.
std::optional<Finding> PauseJudge::of_tail(const Part& part) const {
  const auto& apart = surroundings_.slow_apart_from_faults;
  const Histogram& response = apart ? *apart->response : part.response;
  const diagnose::Span time =
      apart ? diagnose::Span{static_cast<double>(apart->first), static_cast<double>(apart->end)}
            : part.time;
  std::vector<diagnose::Stall> stalls;
  std::map<const WatchedMachine*, double> stalled_s;
  double own_s = 0;
  for (const diagnose::Stall& stall : stalls_) {
    if (stall.to_s > time.from && stall.from_s < time.to) {
      stalls.push_back(stall);
      (stall.is_foreign ? stalled_s[stall.machine] : own_s) += stall.length_s();
    }
  }
  if (stalled_s.empty() || response.empty()) {
    return std::nullopt;
  }
  const auto [culprit, culprit_s] =
      *std::ranges::max_element(stalled_s, {}, [](const auto& each) { return each.second; });
  // A machine that causes most of the stalled time also lengthens the system's own stalls.
  if (culprit == nullptr || culprit_s <= own_s) {
    std::erase_if(stalls, [](const diagnose::Stall& stall) { return !stall.is_foreign; });
  }
  const double margin = share_margin(part.seconds, &SecondLatency::p99);
  for (const Quantile& quantile : surroundings_.judged) {
    const double measured_s = seconds_of(response.at(quantile).value_or(Duration{0}));
    const double limit_s =
        seconds_of(diagnose::latency_without(stalls, response, quantile, summary_.mode)) /
        (1 - margin);
    if (measured_s > limit_s) {
      return Finding{code_for(culprit), 1e6 * measured_s, 1e6 * limit_s, "us"};
    }
  }
  return std::nullopt;
}

}  // namespace raftperf::load
