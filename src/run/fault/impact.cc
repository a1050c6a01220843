// SPDX-License-Identifier: Apache-2.0
#include "fault/impact.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <optional>
#include <span>

namespace raftperf::fault {
namespace {

using Steps = std::vector<record::FaultRecord>;

constexpr double kSlackS = 0.1;

// A node that has caught up, or a new leader, may still disturb the cluster for so long.
constexpr double kAftermathS = 5;
// A shorter gap at the end of the window does not show that the service is gone.
constexpr double kLastingS = 1;
constexpr double kNeverS = std::numeric_limits<double>::infinity();

/// Until when what happens after step `last` can be due to the faults so far.
double reach_of(const Steps& steps, std::size_t last) {
  double over_s = steps[last].at_s;
  std::ptrdiff_t in_force = 0;
  for (const record::FaultRecord& step : std::span(steps).first(last + 1)) {
    if (!step.healing) {
      in_force += step.is_instant ? 0 : 1;
      continue;
    }
    in_force -= step.is_instant ? 0 : 1;
    const double unknown_s = step.catch_up_unknown.empty() ? kNeverS : 0;
    over_s = std::max(over_s, step.at_s + step.catch_up_s.value_or(unknown_s));
  }
  return in_force > 0 ? kNeverS : over_s + kAftermathS;
}

std::optional<std::size_t> cause_of(const Service::Outage& outage, const Steps& steps) {
  // An outage starts at the last response, which precedes its cause by up to one arrival interval,
  // and lasts for at least ten such intervals.
  const double latest_s = outage.start_s + std::max(kSlackS, (outage.end_s - outage.start_s) / 10);
  std::optional<std::size_t> cause;
  for (std::size_t i = 0; i < steps.size() && steps[i].at_s < outage.end_s; ++i) {
    const bool precedes = steps[i].at_s <= (steps[i].healing ? outage.start_s : latest_s);
    if (precedes || !cause) {
      cause = i;
    }
    if (!steps[i].healing && steps[i].at_s >= outage.start_s - kSlackS) {
      break;
    }
  }
  return cause;
}

/// A fault keeps its own second and, unless it is removed at the very start of it, the second in
/// which it is removed. It also hits the operations in flight, which may have been due in the
/// second before; that second is its own only if no earlier step explains the failures in it.
double first_second(const Service& service, const Steps& steps, std::size_t i) {
  if (!steps[i].healing) {
    const double earliest = std::floor(steps[i].at_s - kSlackS);
    const auto before = std::ranges::find(service.seconds, earliest - 1, &Service::Second::start_s);
    const bool is_explained = i > 0 && (steps[i - 1].at_s >= earliest ||
                                        (before != service.seconds.end() && before->failed > 0));
    return is_explained ? std::floor(steps[i].at_s) : earliest;
  }
  const bool follows_injection = i > 0 && !steps[i - 1].healing;
  return std::max(std::ceil(steps[i].at_s - kSlackS),
                  follows_injection ? std::floor(steps[i - 1].at_s) + 1 : 0);
}

/// The step that the failures of a second belong to: the cause of the outage that covers most of
/// the second, or else the latest step.
std::optional<std::size_t> cause_of_failures(double second_s, const Service& service,
                                             const Steps& steps) {
  const auto overlap = [second_s](const Service::Outage& outage) {
    return std::min(outage.end_s + outage.overloaded_s, second_s + 1) -
           std::max(outage.start_s, second_s);
  };
  const auto longest = std::ranges::max_element(service.outages, {}, overlap);
  if (longest != service.outages.end() && overlap(*longest) > kSlackS) {
    if (const auto cause = cause_of(*longest, steps)) {
      return cause;
    }
  }
  for (std::size_t i = steps.size(); i-- > 0;) {
    if (steps[i].at_s < std::min(service.length_s, second_s + 2) &&
        first_second(service, steps, i) <= second_s) {
      return i;
    }
  }
  return std::nullopt;
}

/// The first time from `from_s` on with service and two consecutive seconds that are `good`. One
/// is enough before the end of the window or the next fault.
std::optional<double> recovered_at(const Service& service, const Steps& steps, double from_s,
                                   bool Service::Second::*good) {
  for (const Service::Outage& outage : service.outages) {
    if (outage.start_s <= from_s) {
      from_s = std::max(from_s, outage.end_s);
    }
  }
  const auto& seconds = service.seconds;
  const auto next_fault = std::ranges::find_if(
      steps, [from_s](const auto& step) { return !step.healing && step.at_s > from_s; });
  for (std::size_t i = 0; i < seconds.size() && from_s < service.length_s; ++i) {
    const bool is_last = i + 1 == seconds.size() ||
                         (next_fault != steps.end() && seconds[i].start_s < next_fault->at_s &&
                          seconds[i].start_s + 2 > next_fault->at_s - kSlackS);
    if (seconds[i].start_s + 1 > from_s && seconds[i].*good && (is_last || seconds[i + 1].*good)) {
      return std::max(from_s, seconds[i].start_s);
    }
  }
  return std::nullopt;
}

/// Whether `outage` is a brief stall of a cluster that had already recovered since `from_s`.
bool follows_recovery(const Service::Outage& outage, const Service& service, const Steps& steps,
                      double from_s, bool Service::Second::*good) {
  const auto at_s = recovered_at(service, steps, from_s, good);
  return at_s && *at_s + 2 <= outage.start_s && outage.end_s < service.length_s &&
         outage.end_s + outage.overloaded_s - outage.start_s < kLastingS;
}

}  // namespace

void separate_overload(std::span<const double> commits_s, Service& service) {
  // Repeated elections also advance an index, but less often.
  constexpr double kCommitsPerSMin = 2;
  // Commits are also seen at both ends of a true outage. Only a longer time needs some in between.
  constexpr double kOverloadMinS = 2 * kLastingS;
  for (Service::Outage& outage : service.outages) {
    const auto last = std::make_reverse_iterator(std::ranges::upper_bound(commits_s, outage.end_s));
    auto commit = last;
    double from_s = outage.end_s;
    while (commit != commits_s.rend() && *commit > outage.start_s &&
           from_s - *commit <= kLastingS) {
      from_s = *commit++;
    }
    if (const double length_s = outage.end_s - from_s;
        length_s >= kOverloadMinS &&
        static_cast<double>(commit - last) > kCommitsPerSMin * length_s) {
      outage = {.start_s = outage.start_s, .end_s = from_s, .overloaded_s = length_s};
    }
  }
}

bool missed_recovery(const Service& service, std::span<const record::FaultRecord> steps) {
  return !steps.empty() && !steps.back().recovery_s &&
         steps.back().at_s + kAftermathS <= service.length_s;
}

void attribute_impact(const Service& service, Steps& steps) {
  std::vector<std::vector<Service::Outage>> caused(steps.size());
  std::vector<double> reach_s(steps.size());
  for (std::size_t i = 0; i < steps.size(); ++i) {
    reach_s[i] = reach_of(steps, i);
  }
  for (const Service::Outage& outage : service.outages) {
    // A cluster that ends without service has not got over its faults, however late that shows.
    if (const auto cause = cause_of(outage, steps);
        cause && (outage.start_s <= reach_s[*cause] || outage.end_s >= service.length_s)) {
      record::FaultRecord& step = steps[*cause];
      reach_s[*cause] = std::max(reach_s[*cause], outage.end_s + outage.overloaded_s + kAftermathS);
      if (outage.end_s - outage.start_s > step.outage_s) {
        step.outage_s = outage.end_s - outage.start_s;
        step.outage_ended_by_timeout = outage.ended_by_timeout;
      }
      step.unavailable_s += outage.end_s - outage.start_s;
      step.overloaded_s += outage.overloaded_s;
      step.outage_open =
          outage.end_s >= service.length_s &&
          (outage.end_s - outage.start_s >= kLastingS || step.at_s + kLastingS >= service.length_s);
      caused[*cause].push_back(outage);
    }
  }
  for (const Service::Second& second : service.seconds) {
    const auto cause =
        second.failed > 0 ? cause_of_failures(second.start_s, service, steps) : std::nullopt;
    if (cause && second.start_s <= reach_s[*cause]) {
      steps[*cause].failed += second.failed;
    }
  }
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const auto time_until = [&](bool Service::Second::*good) {
      double from_s = steps[i].at_s;
      for (const Service::Outage& outage : caused[i]) {
        if (!follows_recovery(outage, service, steps, from_s, good)) {
          from_s = std::max(from_s, outage.end_s);
        }
      }
      const auto at_s = recovered_at(service, steps, from_s, good);
      return at_s ? std::optional(*at_s - steps[i].at_s) : std::nullopt;
    };
    steps[i].recovery_s = time_until(&Service::Second::within_target);
    steps[i].backlog_s = time_until(&Service::Second::has_no_backlog);
  }
}

}  // namespace raftperf::fault
