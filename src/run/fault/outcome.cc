// SPDX-License-Identifier: Apache-2.0
#include "fault/outcome.h"

#include <algorithm>
#include <cmath>
#include <map>

namespace raftperf::fault {
namespace {

using record::FaultRecord;

// Above a pause of the machine or a retransmission, and below the usual election timeouts.
constexpr double kDisruptionS = 0.5;

bool is_disrupted(const FaultRecord& step) {
  return step.elections > 0 || step.outage_s >= kDisruptionS;
}

/// `healing` is null for a fault that lasted to the end of the window.
const char* outcome_of(const Service& service, const FaultRecord& injection,
                       const FaultRecord* healing) {
  const double end_s = healing == nullptr ? service.length_s : healing->at_s;
  const bool stays_down = std::ranges::any_of(service.outages, [&](const Service::Outage& outage) {
    return outage.start_s <= (injection.at_s + end_s) / 2 && outage.end_s >= end_s &&
           outage.end_s - outage.start_s >= kDisruptionS;
  });
  if (stays_down) {
    return "stays_down";
  }
  return is_disrupted(injection) || (healing != nullptr && is_disrupted(*healing)) ? "recovers"
                                                                                   : "stable";
}

/// The p99s of the seconds that overlap this span, in ascending order.
std::vector<double> p99s_between(const Service& service, double from_s, double to_s) {
  std::vector<double> values;
  for (const Service::Second& second : service.seconds) {
    if (second.p99_us && second.start_s + 1 > from_s && second.start_s <= to_s) {
      values.push_back(*second.p99_us);
    }
  }
  std::ranges::sort(values);
  return values;
}

/// The phase made of the seconds whose middle is in this span. Its median is that of their medians,
/// each weighted by its successful operations.
std::optional<record::PhaseRecord> phase_between(const Service& service, double from_s,
                                                 double to_s) {
  record::PhaseRecord phase;
  std::map<double, double> succeeded_by_p50;
  double scheduled = 0;
  double failed = 0;
  for (const Service::Second& second : service.seconds) {
    if (second.start_s + 0.5 >= from_s && second.start_s + 0.5 < to_s && second.scheduled > 0) {
      const auto own_scheduled = static_cast<double>(second.scheduled);
      const auto own_failed = static_cast<double>(second.failed);
      scheduled += own_scheduled;
      failed += own_failed;
      phase.worst_failed_share = std::max(phase.worst_failed_share, own_failed / own_scheduled);
      if (second.p50_us) {
        succeeded_by_p50[*second.p50_us] += own_scheduled - own_failed;
      }
    }
  }
  if (scheduled == 0) {
    return std::nullopt;
  }
  phase.failed_share = failed / scheduled;
  double faster = 0;
  for (const auto& [p50_us, succeeded] : succeeded_by_p50) {
    phase.p50_us = 2 * faster <= scheduled - failed ? p50_us : phase.p50_us;
    faster += succeeded;
  }
  return phase;
}

}  // namespace

void judge_outcomes(const Service& service, std::vector<FaultRecord>& steps) {
  for (auto step = steps.begin(); step != steps.end(); ++step) {
    if (!step->healing) {
      const auto healing = std::find_if(step + 1, steps.end(), [&](const FaultRecord& later) {
        return later.healing && later.id == step->id;
      });
      step->outcome = outcome_of(service, *step, healing == steps.end() ? nullptr : &*healing);
      // An instant operation has no removal, and lasts until the next step.
      const auto end = step->is_instant ? step + 1 : healing;
      step->before = phase_between(service, 0, std::floor(steps.front().at_s));
      step->during =
          phase_between(service, step->at_s, end == steps.end() ? service.length_s : end->at_s);
    }
    auto& returned = step->returned;
    if (!returned || !step->catch_up_unknown.empty()) {
      continue;
    }
    const auto during =
        p99s_between(service, step->at_s, step->at_s + step->catch_up_s.value_or(service.length_s));
    if (!during.empty()) {
      returned->p99_us = during.back();
    }
    if (const auto before = p99s_between(service, 0, steps.front().at_s - 1); !before.empty()) {
      returned->p99_before_us = before[before.size() / 2];
    }
  }
}

}  // namespace raftperf::fault
