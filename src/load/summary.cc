// SPDX-License-Identifier: Apache-2.0
#include "load/summary.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <numeric>
#include <utility>

#include "load/outage_bound.h"

namespace raftperf::load {
namespace {

// An outage lasts for ten instants of the schedule at least.
constexpr double kInstantsMissed = 10;

// What an operation takes where nothing is in its way.
constexpr Quantile kFast{"p10", "p10", 10, 100};

double seconds(Duration duration) noexcept {
  return std::chrono::duration<double>(duration).count();
}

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

bool is_outage(const Summary& summary, const Pause& pause) noexcept {
  const Duration length = pause.unserved().end - pause.unserved().start;
  double rate =
      summary.offered ? summary.offered->per_second() : std::numeric_limits<double>::infinity();
  for (const StepSummary& each : summary.steps) {
    const Window part{.start = summary.window.start + each.step.first * kIntervalLength,
                      .end = summary.window.start + each.step.end * kIntervalLength};
    if (part.start < pause.end && pause.start < part.end) {
      rate = std::min({rate, each.step.rate.from.per_second(), each.step.rate.to.per_second()});
    }
  }
  // Recorded arrivals have no rhythm, and no pause of theirs spans a time without any.
  if (length < kOutageMin ||
      (!summary.busiest && seconds(pause.length()) < shortest_outage_s(rate, summary.burst))) {
    return false;
  }
  if (summary.completed_in_window == 0) {
    return true;  // then no latency is the usual one
  }
  const auto usual = summary.usual_latency();
  return !usual || length > kUsualLatencies * *usual;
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

double shortest_outage_s(double rate_per_s, std::uint64_t burst) noexcept {
  return std::max(seconds(kOutageMin), kInstantsMissed * static_cast<double>(burst) / rate_per_s);
}

Duration sample_offset(std::uint64_t i) noexcept {
  constexpr Duration kEvery = std::chrono::milliseconds{10};
  constexpr std::uint64_t kGoldenRatio = 0x9E3779B97F4A7C15U;  // its fraction, in 2^-64
  const Uint128 into =
      static_cast<Uint128>(i * kGoldenRatio) * static_cast<std::uint64_t>(kEvery.count());
  return static_cast<std::int64_t>(i) * kEvery + Duration{static_cast<std::int64_t>(into >> 64U)};
}

void InFlightSamples::add(double value) noexcept {
  ++count;
  sum += value;
  sum_of_squares += value * value;
}

void InFlightSamples::add_at(Duration offset, Window window, double value) noexcept {
  if (window.contains(offset)) {
    add(value);
    max_in_second_half = std::max(max_in_second_half, offset < window.middle() ? 0 : value);
  }
}

void InFlightSamples::join(const InFlightSamples& other) noexcept {
  if (count == 0 || other.count == 0) {
    *this = count == 0 ? other : *this;
    return;
  }
  // Few samples are missing on either side, so the means are added, and the variances, as those
  // of numbers that do not depend on each other.
  const auto n = static_cast<double>(count);
  const auto m = static_cast<double>(other.count);
  const double mean = sum / n + other.sum / m;
  const double variance = sum_of_squares / n - sum / n * (sum / n) + other.sum_of_squares / m -
                          other.sum / m * (other.sum / m);
  sum = mean * n;
  sum_of_squares = (variance + mean * mean) * n;
  max_in_second_half += other.max_in_second_half;
}

std::optional<double> InFlightSamples::mean() const noexcept {
  return count == 0 ? std::nullopt : std::optional(sum / static_cast<double>(count));
}

double InFlightSamples::standard_error() const noexcept {
  if (count < 2) {
    return 0;
  }
  const auto n = static_cast<double>(count);
  const double variance = std::max(0.0, (sum_of_squares - sum * sum / n) / (n - 1));
  return std::sqrt(variance / n);
}

double Summary::measure_s() const noexcept {
  // A run that was interrupted in its warm-up measured nothing.
  return std::max(0.0, seconds(window.end - window.start));
}

double Summary::achieved_per_s() const noexcept {
  const double measure = measure_s();
  if (measure <= 0) {
    return 0;
  }
  if (!steps.empty()) {
    return std::accumulate(steps.begin(), steps.end(), 0.0,
                           [](double sum, const StepSummary& each) {
                             return sum + each.achieved_per_s * each.length_s;
                           }) /
           measure;
  }
  auto answered = static_cast<double>(completed_in_window);
  if (mode == LoadMode::kOpen && due_in_second_half > 0) {
    // What a slow cluster still has under way when the window ends is no backlog, if in the
    // second half it answered as much as became due.
    const double pace =
        static_cast<double>(completed_in_second_half) / static_cast<double>(due_in_second_half);
    if (pace >= kAchievedShareMin) {
      const double at_this_pace = pace * static_cast<double>(books.scheduled);
      answered = std::max(answered, std::min(at_this_pace, static_cast<double>(books.ok)));
    }
  }
  return answered / measure;
}

std::optional<Duration> Summary::usual_latency() const noexcept {
  std::optional<Duration> usual;
  for (const auto& p50 :
       {histograms.response.at(kP50), p50_warmup, p50_first_third, p50_last_third}) {
    usual = p50 && (!usual || *p50 < *usual) ? p50 : usual;
  }
  return usual;
}

std::optional<Window> Summary::outage() const noexcept {
  std::optional<Window> longest;
  for (const Pause& pause : pauses) {
    const Window each = pause.unserved();
    if ((!longest || each.end - each.start > longest->end - longest->start) &&
        is_outage(*this, pause)) {
      longest = each;
    }
  }
  return longest;
}

std::vector<Window> Summary::outages() const {
  std::vector<Window> found;
  for (const Pause& pause : pauses) {
    if (is_outage(*this, pause)) {
      found.push_back(pause.unserved());
    }
  }
  return found;
}

bool Summary::ended_by_timeout(Window outage) const noexcept {
  return std::ranges::any_of(resumptions, [outage](const Resumption& each) {
    return each.after_timeout && each.at == outage.end;
  });
}

std::optional<double> Summary::in_flight_mean() const noexcept {
  if (in_flight.count > 0) {
    return in_flight.mean();
  }
  return measure_s() > 0 ? std::optional(seconds(under_way) / measure_s()) : std::nullopt;
}

std::optional<double> Summary::little_ratio() const noexcept {
  const auto counted =
      mode == LoadMode::kClosed ? std::optional(static_cast<double>(slots)) : in_flight.mean();
  if (measure_s() <= 0 || !counted || *counted <= 0) {
    return std::nullopt;
  }
  return seconds(under_way) / measure_s() / *counted;
}

std::optional<double> Summary::rig_share(const Quantile& quantile) const noexcept {
  return rig_share_of(histograms, quantile);
}

std::optional<double> rig_share_of(const Histograms& histograms,
                                   const Quantile& quantile) noexcept {
  const auto response = histograms.response.at(quantile);
  const auto service = histograms.service.at(quantile);
  const auto lag = histograms.lag.at(quantile);
  if (!response || !service || !lag || response->count() == 0) {
    return std::nullopt;
  }
  const Duration not_service = std::max(*response - *service, Duration{0});
  return seconds(std::min(not_service, *lag)) / seconds(*response);
}

std::optional<Duration> Summary::at_if_lost_were_infinite(const Quantile& quantile) const noexcept {
  if (books.scheduled == 0) {
    return std::nullopt;
  }
  return histograms.response.at_rank(nearest_rank(books.scheduled, quantile));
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
    const Worker::Facts& facts = worker->facts;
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
