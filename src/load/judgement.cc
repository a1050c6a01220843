// SPDX-License-Identifier: Apache-2.0
#include "load/judgement.h"

#include "load/achieved_limit.h"

namespace raftperf::load {
namespace {

double share(std::uint64_t part, std::uint64_t whole) noexcept {
  return whole == 0 ? 0 : static_cast<double>(part) / static_cast<double>(whole);
}

/// What is judged of a load, or of a part of it.
struct Carried {
  LoadMode mode;
  const Books& books;
  double length_s;
  double achieved_per_s;
};

LoadJudgement judge(const Carried& carried, const Surroundings& surroundings) {
  LoadJudgement judgement;
  const Books& books = carried.books;
  const double failed = share(books.rejected + books.unknown_total(), books.scheduled);
  if (failed >= kFailedShareMax) {
    judgement.reasons.push_back({"failed", 100 * failed, 100 * kFailedShareMax, "%",
                                 "rejected or unknown: look at the cluster's health and logs"});
  }
  if (carried.mode == LoadMode::kOpen) {
    const double dropped = share(books.dropped_total(), books.scheduled);
    if (dropped >= kFailedShareMax) {
      judgement.reasons.push_back(
          {"dropped", 100 * dropped, 100 * kFailedShareMax, "%", "lower the rate"});
    }
    const double due_per_s = static_cast<double>(books.scheduled) / carried.length_s;
    const double least_per_s = achieved_share_min(static_cast<double>(books.scheduled)) * due_per_s;
    if (carried.achieved_per_s < least_per_s) {
      judgement.reasons.push_back(
          {"achieved", carried.achieved_per_s, least_per_s, "/s", "lower the rate"});
    }
  }
  if (!judgement.reasons.empty()) {
    judgement.status = LoadStatus::kOverloaded;
  }
  if (surroundings.fault_planned) {
    judgement.status = LoadStatus::kFaulted;
  }
  return judgement;
}

}  // namespace

LoadJudgement judge_step(const StepSummary& step, const Surroundings& surroundings) {
  return judge({.mode = LoadMode::kOpen,
                .books = step.books,
                .length_s = step.length_s,
                .achieved_per_s = step.achieved_per_s},
               surroundings);
}

LoadJudgement judge_load(const Summary& summary, const Surroundings& surroundings) {
  for (const StepSummary& step : summary.steps) {
    if (LoadJudgement judged = judge_step(step, surroundings); !judged.reasons.empty()) {
      return judged;
    }
  }
  if (!summary.steps.empty()) {
    return {.status = surroundings.fault_planned ? LoadStatus::kFaulted : LoadStatus::kCarried,
            .reasons = {}};
  }
  return judge({.mode = summary.mode,
                .books = summary.books,
                .length_s = summary.measure_s(),
                .achieved_per_s = summary.achieved_per_s()},
               surroundings);
}

}  // namespace raftperf::load
