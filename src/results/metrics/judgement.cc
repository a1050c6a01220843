// SPDX-License-Identifier: Apache-2.0
#include "metrics/judgement.h"

#include <algorithm>

#include "base/check.h"
#include "metrics/achieved_limit.h"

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
  if (surroundings.access_denied) {
    return {.status = LoadStatus::kNone, .reasons = {}};
  }
  LoadJudgement judgement;
  const Books& books = carried.books;
  const conclude::Circumstances circumstances = circumstances_of(carried.mode, surroundings);
  const double failed = share(books.rejected + books.unknown_total(), books.scheduled);
  if (failed >= kFailedShareMax) {
    judgement.reasons.push_back({"failed", 100 * failed, 100 * kFailedShareMax, "%"});
  }
  // Of a cluster that refuses everything: what follows from that is no matter of the rate.
  const bool refuses = (circumstances & conclude::kRefusing) != 0 && !judgement.reasons.empty();
  if (carried.mode == LoadMode::kOpen && !refuses) {
    const double dropped = share(books.dropped_total(), books.scheduled);
    if (dropped >= kFailedShareMax) {
      judgement.reasons.push_back({"dropped", 100 * dropped, 100 * kFailedShareMax, "%"});
    }
    const double due_per_s = static_cast<double>(books.scheduled) / carried.length_s;
    const double least_per_s = achieved_share_min(static_cast<double>(books.scheduled)) * due_per_s;
    if (carried.achieved_per_s < least_per_s) {
      judgement.reasons.push_back({"achieved", carried.achieved_per_s, least_per_s, "/s"});
    }
  }
  for (Finding& reason : judgement.reasons) {
    reason.remedy = advice_for(conclude::definition_of(reason.code), circumstances);
    judgement.status = LoadStatus::kOverloaded;
  }
  if (surroundings.fault_planned) {
    judgement.status = LoadStatus::kFaulted;
  }
  return judgement;
}

}  // namespace

conclude::Effect Finding::effect() const noexcept {
  return weight == Weight::kSevere ? conclude::Effect::kInvalid
                                   : conclude::definition_of(code).effect;
}

void RigJudgement::add(Finding finding, conclude::Circumstances circumstances) {
  using conclude::Effect;
  const conclude::Definition* definition = conclude::find_definition(finding.code);
  CHECK(definition != nullptr);
  finding.remedy = advice_for(*definition, circumstances);
  const Effect effect = finding.effect();
  if (finding.weight == Weight::kNote) {
    notes.push_back(finding);
  } else if (effect == Effect::kSuspect) {
    status = std::max(status, RigStatus::kSuspect);
    reasons.push_back(finding);
  } else if (effect == Effect::kInvalid || effect == Effect::kViolation) {
    // The figures of a cluster that skips part of its work are comparable with no others.
    status = RigStatus::kInvalid;
    reasons.push_back(finding);
  } else {
    results.push_back(finding);
  }
}

conclude::Circumstances circumstances_of(LoadMode mode, const Surroundings& surroundings) noexcept {
  return surroundings.circumstances |
         (mode == LoadMode::kClosed ? conclude::kClosedLoop : conclude::kAlways) |
         (surroundings.core_of_its_own ? conclude::kAlways : conclude::kSharedCore);
}

std::string_view words_of(std::string_view code) noexcept {
  return conclude::definition_of(code).words;
}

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
  if (!summary.steps.empty() && !surroundings.access_denied) {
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
