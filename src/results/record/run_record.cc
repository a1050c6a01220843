// SPDX-License-Identifier: Apache-2.0
#include "record/run_record.h"

#include <algorithm>

namespace raftperf::record {
namespace {

std::vector<FindingRecord> record_of(const std::vector<load::Finding>& findings) {
  std::vector<FindingRecord> records;
  records.reserve(findings.size());
  for (const load::Finding& finding : findings) {
    records.push_back({.code = std::string(finding.code),
                       .measured = finding.measured,
                       .limit = finding.limit,
                       .unit = std::string(finding.unit),
                       .remedy = std::string(finding.remedy),
                       .effect = finding.weight == load::Weight::kNote
                                     ? ""
                                     : std::string(to_string(finding.effect()))});
  }
  return records;
}

JudgementRecord<LoadStatus> record_of(const load::LoadJudgement& judgement) {
  return {.status = judgement.status, .reasons = record_of(judgement.reasons)};
}

JudgementRecord<RigStatus> record_of(const load::RigJudgement& judgement) {
  return {.status = judgement.status,
          .reasons = record_of(judgement.reasons),
          .notes = record_of(judgement.notes)};
}

std::optional<std::int64_t> count_of(std::optional<load::Duration> duration) {
  return duration ? std::optional(duration->count()) : std::nullopt;
}

PartRecord record_of(const load::Tally& tally) {
  return {.books = tally.books,
          .response = summarize(tally.histograms.response),
          .service = summarize(tally.histograms.service)};
}

StepRecord record_of(const load::StepSummary& step, bool had_fault) {
  constexpr auto kLength = std::chrono::duration<double>(load::kIntervalLength).count();
  return {.at_s = static_cast<double>(step.step.first) * kLength,
          .length_s = step.length_s,
          .from_per_s = step.step.rate.from.per_second(),
          .to_per_s = step.step.rate.to.per_second(),
          .achieved_per_s = step.achieved_per_s,
          .books = step.books,
          .response = summarize(step.histograms.response),
          .load = record_of(judge_step(step, {.fault_planned = had_fault}))};
}

}  // namespace

LatencyRecord summarize(const load::Histogram& histogram) {
  LatencyRecord record;
  record.count = histogram.count();
  for (std::size_t i = 0; i < load::kQuantiles.size(); ++i) {
    record.quantiles[i] = count_of(histogram.at(load::kQuantiles[i]));
    if (!histogram.empty() && load::is_thin(histogram.count(), load::kQuantiles[i])) {
      record.thin.emplace_back(load::kQuantiles[i].field);
    }
  }
  record.max = count_of(histogram.max());
  record.mean = histogram.mean_ns();
  return record;
}

std::string RunRecord::option(std::string_view name) const {
  const auto found = std::find_if(options.begin(), options.end(),
                                  [name](const OptionRecord& each) { return each.name == name; });
  return found == options.end() ? "" : found->value;
}

void RunRecord::take(const load::Summary& summary, const load::RigJudgement& rig_judgement,
                     const load::LoadJudgement& load_judgement) {
  const bool open = summary.mode == load::LoadMode::kOpen;
  mode = open ? "open" : "closed";
  window.warmup_s = std::chrono::duration<double>(summary.window.start).count();
  window.measure_s = summary.measure_s();
  if (summary.offered) {
    window.offered_per_s = summary.offered->per_second();
  }
  if (summary.busiest) {
    window.busiest_per_s = summary.busiest->per_second();
  }
  window.achieved_per_s = summary.achieved_per_s();
  window.interrupted = summary.interrupted;
  window.turns = summary.turns > 0 ? std::optional(summary.turns) : std::nullopt;
  if (const auto outage = summary.outage()) {
    const auto seconds = [](load::Duration time) {
      return std::chrono::duration<double>(time).count();
    };
    window.outage = {.at_s = seconds(outage->start - summary.window.start),
                     .length_s = seconds(outage->end - outage->start),
                     .ended_by_timeout = summary.ended_by_timeout(*outage)};
  }
  books = summary.books;
  warmup_books = summary.warmup_books;
  counts = summary.counts;
  late_replies = summary.late_replies;
  response = summarize(summary.histograms.response);
  if (open) {
    lag = summarize(summary.histograms.lag);
    burst_lag = summarize(summary.histograms.burst_lag);
  }
  service = summarize(summary.histograms.service);
  held = summarize(summary.histograms.held);
  read_delay = summarize(summary.histograms.read_delay);
  turn_gap = summarize(summary.turn_gap);
  for (std::size_t i = 0; i < load::kQuantiles.size(); ++i) {
    if_lost_were_infinite[i] = count_of(summary.at_if_lost_were_infinite(load::kQuantiles[i]));
  }
  if (summary.parts) {
    reads = record_of(summary.parts->reads);
    writes = record_of(summary.parts->writes);
  }
  for (const auto& [verb, tally] : summary.by_verb) {
    verbs.push_back({std::string(to_string(verb)), record_of(tally)});
  }
  for (const load::StepSummary& step : summary.steps) {
    steps.push_back(record_of(step, load_judgement.status == load::LoadStatus::kFaulted));
  }
  for (std::size_t i = 0; i < std::min(steps.size(), rig_judgement.steps.size()); ++i) {
    steps[i].rig = record_of(rig_judgement.steps[i]);
  }
  little_ratio = summary.little_ratio();
  in_flight_mean = summary.in_flight_mean();
  client.busy_share = summary.busy_share;
  client.cpu_wait_share = summary.cpu_wait_share;
  client.overslept_share = summary.overslept_share;
  rig = record_of(rig_judgement);
  load = record_of(load_judgement);
  findings = record_of(rig_judgement.results);
  change = rig_judgement.change;
  verification.acknowledged = summary.acknowledged;
  verification.unknown = summary.unknown;
}

}  // namespace raftperf::record
