// SPDX-License-Identifier: Apache-2.0
#include "metrics/summary.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <numeric>
#include <utility>

#include "metrics/outage_bound.h"

namespace raftperf::load {
namespace {

// An outage lasts for ten instants of the schedule at least.
constexpr double kInstantsMissed = 10;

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

}  // namespace

double shortest_outage_s(double rate_per_s, std::uint64_t burst) noexcept {
  return std::max(seconds(kOutageMin), kInstantsMissed * static_cast<double>(burst) / rate_per_s);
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

}  // namespace raftperf::load
