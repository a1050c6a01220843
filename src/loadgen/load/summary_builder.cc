// SPDX-License-Identifier: Apache-2.0
#include "load/summary_builder.h"

#include <algorithm>
#include <utility>

#include "load/pauses.h"

namespace raftperf::load {
namespace {

// What an operation takes where nothing is in its way.
constexpr Quantile kFast{"p10", "p10", 10, 100};

/// Ok answers that came before this second of the window, whenever they were due.
double answered_before(std::int64_t second, const std::vector<const WorkerTotals*>& workers) {
  std::uint64_t total = 0;
  for (const WorkerTotals* worker : workers) {
    for (std::size_t i = 0; i < worker->completions.size(); ++i) {
      if (worker->completions_first + static_cast<std::int64_t>(i) < second) {
        total += worker->completions[i];
      }
    }
  }
  return static_cast<double>(total);
}

void add_by_node(const WorkerTotals& worker, std::vector<Histogram>& by_node) {
  for (std::size_t node = 0; node < worker.response_by_node.size(); ++node) {
    if (node == by_node.size()) {
      by_node.emplace_back(worker.turn_gap.range_max());
    }
    by_node[node].add_bytes(worker.response_by_node[node]);
  }
}

}  // namespace

Duration sample_offset(std::uint64_t i) noexcept {
  constexpr Duration kEvery = std::chrono::milliseconds{10};
  constexpr std::uint64_t kGoldenRatio = 0x9E3779B97F4A7C15U;  // its fraction, in 2^-64
  const Uint128 into =
      static_cast<Uint128>(i * kGoldenRatio) * static_cast<std::uint64_t>(kEvery.count());
  return static_cast<std::int64_t>(i) * kEvery + Duration{static_cast<std::int64_t>(into >> 64U)};
}

SummaryBuilder::SummaryBuilder(const ArrivalSchedule* schedule, Window window, Duration range_max)
    : summary_(range_max), warmup_(range_max), first_third_(range_max), last_third_(range_max) {
  summary_.mode = schedule == nullptr ? LoadMode::kClosed : LoadMode::kOpen;
  summary_.window = window;
  if (schedule == nullptr) {
    return;
  }
  const ScheduleOptions& options = schedule->options();
  summary_.burst = options.burst;
  warmup_rate_ = options.rate;
  if (!options.is_changing()) {
    summary_.offered = options.rate;
  }
  if (options.recorded) {
    summary_.busiest =
        MicroHertz{options.recorded->busiest(options.warmup, options.warmup + options.measure) *
                   MicroHertz::kPerHertz};
  }
  for (const LoadStep& step : schedule->steps()) {
    summary_.steps.emplace_back(step, range_max);
  }
}

void SummaryBuilder::check(const Tally& tally) {
  if (summary_.imbalance.empty()) {
    const Histogram& latencies = tally.histograms.response;
    summary_.imbalance = tally.books.imbalance(latencies.count() + latencies.overflow());
  }
}

void SummaryBuilder::add_writes(const Tally& writes) {
  summary_.acknowledged += writes.books.ok;
  summary_.unknown += writes.books.unknown_total() + writes.counts.resent_unproven;
}

void SummaryBuilder::add_verbs(const Interval& interval) {
  for (const auto& [verb, tally] : interval.by_verb) {
    check(tally);
    if (!is_read(verb)) {
      add_writes(tally);
    }
    if (interval.phase != Phase::kWarmup) {
      summary_.by_verb.try_emplace(verb, tally.histograms.response.range_max())
          .first->second.add(tally);
    }
  }
}

void SummaryBuilder::add(const Interval& interval) {
  const Histogram& latencies = interval.histograms.response;
  if (interval.by_verb.empty()) {
    add_writes(interval.parts ? interval.parts->writes : interval);
  } else {
    add_verbs(interval);
  }
  for (const Reason reason : {Reason::kError, Reason::kApplyFailed}) {
    summary_.refused += interval.counts.rejected_by[static_cast<std::size_t>(reason)];
  }
  check(interval);
  if (interval.parts) {
    check(interval.parts->reads);
    check(interval.parts->writes);
  }
  if (interval.phase == Phase::kWarmup) {
    summary_.warmup_books.add(interval.books);
    warmup_.add(latencies);
    return;
  }
  summary_.books.add(interval.books);
  if (interval.books.scheduled > 0) {
    summary_.timeline.push_back({.index = interval.index,
                                 .scheduled = interval.books.scheduled,
                                 .failed = interval.books.scheduled - interval.books.ok,
                                 .p99 = latencies.at(kP99),
                                 .p50 = latencies.at(kP50)});
  }
  if (!latencies.empty()) {
    summary_.by_second.push_back({.p50 = *latencies.at(kP50), .p99 = *latencies.at(kP99)});
  }
  summary_.counts.add(interval.counts);
  summary_.histograms.add(interval.histograms);
  if (interval.parts) {
    if (!summary_.parts) {
      summary_.parts.emplace(latencies.range_max());
    }
    summary_.parts->add(*interval.parts);
  }
  for (StepSummary& each : summary_.steps) {
    if (each.step.first <= interval.index && interval.index < each.step.end) {
      each.books.add(interval.books);
      each.histograms.add(interval.histograms);
      if (!latencies.empty()) {
        each.by_second.push_back(summary_.by_second.back());
      }
    }
  }
  const Duration length = summary_.window.end - summary_.window.start;
  if (3 * (interval.index + 1) * kIntervalLength <= length) {
    first_third_.add(latencies);
  } else if (3 * interval.index * kIntervalLength >= 2 * length) {
    last_third_.add(latencies);
  }
}

/// However slow a cluster is, it keeps up while no more is under way than its usual latency
/// explains at the rate of that moment. What comes on top in a step was due in it and not achieved.
void SummaryBuilder::finish_steps(const std::vector<const WorkerTotals*>& workers) {
  std::erase_if(summary_.steps, [](const StepSummary& each) { return each.books.scheduled == 0; });
  // The lowest there is, since a backlog raises the others.
  Duration usual = warmup_.at(kFast).value_or(Duration::max());
  for (const StepSummary& each : summary_.steps) {
    usual = std::min(usual, each.histograms.response.at(kFast).value_or(usual));
  }
  usual = usual == Duration::max() ? Duration{0} : usual;
  auto ok = static_cast<double>(summary_.warmup_books.ok);
  const auto backlog = [&](std::int64_t second, MicroHertz rate) {
    const double under_way = ok - answered_before(second, workers);
    return std::max(0.0, under_way - rate.per_second() * seconds(usual));
  };
  double before = backlog(0, warmup_rate_);
  for (StepSummary& each : summary_.steps) {
    const Duration start = summary_.window.start + each.step.first * kIntervalLength;
    const Duration end = summary_.window.start + each.step.end * kIntervalLength;
    each.length_s = seconds(std::min(end, summary_.window.end) - start);
    ok += static_cast<double>(each.books.ok);
    const double after = backlog(each.step.end, each.step.rate.to);
    if (each.length_s > 0) {
      const double achieved = static_cast<double>(each.books.ok) - std::max(0.0, after - before);
      each.achieved_per_s = std::max(0.0, achieved) / each.length_s;
    }
    before = after;
  }
}

Summary SummaryBuilder::finish(const std::vector<const WorkerTotals*>& workers) && {
  summary_.p50_warmup = warmup_.at(kP50);
  summary_.p50_first_third = first_third_.at(kP50);
  summary_.p50_last_third = last_third_.at(kP50);
  if (summary_.imbalance.empty()) {
    const Histogram& response = summary_.histograms.response;
    summary_.imbalance = summary_.books.imbalance(response.count() + response.overflow());
  }
  std::vector<std::vector<Pause>> pauses;
  for (const WorkerTotals* worker : workers) {
    const WorkerFacts& facts = worker->facts;
    summary_.window.end = std::min(summary_.window.end, worker->window.end);
    summary_.slots += worker->slots;
    summary_.turn_gap.add(worker->turn_gap);
    add_by_node(*worker, summary_.response_by_node);
    summary_.completed_in_window += worker->completed_in_window;
    summary_.completed_in_second_half += worker->completed_in_second_half;
    summary_.due_in_second_half += facts.due_in_second_half;
    summary_.under_way += facts.under_way;
    summary_.late_replies += facts.late_replies;
    summary_.silent_timeouts += facts.silent_timeouts;
    summary_.bad_stamps += facts.bad_stamps;
    summary_.uncertain_arrivals += facts.uncertain_arrivals;
    summary_.arrival_error_max = std::max(summary_.arrival_error_max, facts.arrival_error_max);
    summary_.unanswered_at_window_start += facts.unanswered_at_window_start.value_or(0);
    summary_.unsent_at_window_start += facts.unsent_at_window_start.value_or(0);
    summary_.paused = std::max(summary_.paused, facts.paused);
    if (facts.looped > Duration{0}) {
      summary_.busy_share =
          std::max(summary_.busy_share, seconds(facts.busy) / seconds(facts.looped));
    }
    pauses.push_back(worker->pauses);
    summary_.client_pauses.insert(summary_.client_pauses.end(), worker->own_pauses.begin(),
                                  worker->own_pauses.end());
    summary_.resumptions.insert(summary_.resumptions.end(), worker->resumptions.begin(),
                                worker->resumptions.end());
  }
  std::ranges::stable_sort(summary_.resumptions, {}, &Resumption::at);
  if (!pauses.empty()) {
    pauses.push_back({whole(summary_.window)});  // which another worker may have ended earlier
  }
  summary_.pauses = common_pauses(pauses, kStallMin);
  finish_steps(workers);
  return std::move(summary_);
}

}  // namespace raftperf::load
