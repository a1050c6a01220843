// SPDX-License-Identifier: Apache-2.0
#include "analysis/run_verdict.h"

#include <algorithm>

#include "analysis/point.h"

namespace raftperf::analysis {
namespace {

std::vector<Failure> percentiles_beyond(const record::LatencyRecord& response,
                                        const Target& target) {
  const Tail tail = tail_of(record::StepRecord{.response = response});
  std::vector<Failure> found = tail.beyond(target);
  const auto ratio = Point{.p50_ns = response.at(load::kP50), .p99_ns = tail.p99_ns}.p99_over_p50();
  if (ratio && target.p99_over_p50_max && *ratio > *target.p99_over_p50_max) {
    found.push_back({Criterion::kP99OverP50, *ratio, *target.p99_over_p50_max});
  }
  return found;
}

}  // namespace

RunVerdict judge_run(const record::RunRecord& record, const Target& target) {
  const bool has_faults = record.load.status == LoadStatus::kFaulted;
  const record::LatencyRecord response =
      has_faults ? record.undisturbed.value_or(record::LatencyRecord()) : record.response;
  const Tail parts{.p99_of_ns = p99_of_parts(record)};
  RunVerdict verdict{.checked = target,
                     .unmeasured = parts.unmeasured(target),
                     .has_responses = response.at(load::kP99).has_value()};
  if (has_faults || record.steps.empty()) {
    verdict.missed = percentiles_beyond(response, target);
  } else {
    for (const record::StepRecord& step : record.steps) {
      if (verdict.missed.empty()) {
        verdict.missed = percentiles_beyond(step.response, target);
      }
    }
  }
  // Recovery was timed against the run's own limit, which says nothing about a looser one.
  if (const auto slow =
          std::ranges::find(record.findings, "slow_recovery", &record::FindingRecord::code);
      slow != record.findings.end() && record.target && target.p99_max_ns &&
      target.p99_max_ns <= record.target->p99_max_ns) {
    verdict.unrecovered_s = slow->measured;
  }
  std::ranges::copy(parts.beyond(target), std::back_inserter(verdict.missed));
  for (std::size_t i = 0; i < record::kParts.size(); ++i) {
    if (!parts.p99_of_ns.at(i)) {
      verdict.checked.p99_of_max_ns.at(i).reset();
    }
  }
  return verdict;
}

}  // namespace raftperf::analysis
