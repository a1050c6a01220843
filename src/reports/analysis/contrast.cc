// SPDX-License-Identifier: Apache-2.0
#include "analysis/contrast.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "analysis/student.h"
#include "base/collections.h"
#include "base/enum_name.h"
#include "metrics/judgement.h"

namespace raftperf::analysis {
namespace {

double on_scale(double value, Metric metric) {
  return metric == Metric::kFailed ? value : std::log(value);
}

double off_scale(double value, Metric metric) {
  return metric == Metric::kFailed ? value : std::exp(value);
}

Contrast contrast_from(const std::optional<Shift>& shift, Metric metric, Contrast::Basis basis) {
  Contrast contrast{.metric = metric, .basis = basis};
  if (shift) {
    contrast.change = off_scale(shift->estimate, metric);
    contrast.confidence_max = shift->confidence_max;
  }
  if (shift && shift->interval) {
    contrast.interval = {.low = off_scale(shift->interval->low, metric),
                         .high = off_scale(shift->interval->high, metric)};
  }
  return contrast;
}

Contrast paired_at(const Samples& rounds, Metric metric, double confidence) {
  std::vector<double> differences(rounds.a.size());
  std::ranges::transform(rounds.a, rounds.b, differences.begin(), [metric](double a, double b) {
    return on_scale(b, metric) - on_scale(a, metric);
  });
  std::optional<Shift> shift;
  if (const auto mean = paired_mean(differences, confidence)) {
    shift = {.estimate = mean->mean,
             .interval = Shift::Interval{mean->low, mean->high},
             .confidence_max = 1};
  }
  return contrast_from(shift, metric, Contrast::Basis::kRounds);
}

/// The values of the rounds in which both sides have the metric.
Samples by_round(const Rounds& a, const Rounds& b, Metric metric) {
  Samples samples;
  for (const auto& [round, of_a] : a) {
    const std::optional<double> own = metric_of(of_a, metric);
    const std::optional<double> other =
        b.contains(round) ? metric_of(b.at(round), metric) : std::nullopt;
    if (own && other) {
      samples.a.push_back(*own);
      samples.b.push_back(*other);
    }
  }
  return samples;
}

/// A value for each shared round, whose geometric mean is that side's pooled throughput.
Samples throughput_by_round(const Rounds& a, const Rounds& b) {
  std::map<std::uint64_t, TimedRate> of_a;
  std::map<std::uint64_t, TimedRate> of_b;
  for (const auto& [round, runs] : a) {
    if (b.contains(round) && timed_rate(runs).per_s > 0 && timed_rate(b.at(round)).per_s > 0) {
      of_a.emplace(of_a.size(), timed_rate(runs));
      of_b.emplace(of_b.size(), timed_rate(b.at(round)));
    }
  }
  return of_a.empty() ? Samples() : pseudo_values(pooled(of_a), pooled(of_b));
}

Rounds side_rounds(const std::vector<PointRuns>& points,
                   std::vector<const SweepRow*> PointRuns::*side) {
  auto runs = to_vector<std::vector<const SweepRow*>>(points, side);
  return rounds_of(runs);
}

std::vector<double> known_metrics(const std::vector<const SweepRow*>& rows, Metric metric) {
  std::vector<double> values;
  for (const SweepRow* row : rows) {
    if (const auto number = metric_of(*row, metric)) {
      values.push_back(*number);
    }
  }
  return values;
}

bool is_censored(const std::vector<const SweepRow*>& rows, Metric metric) {
  std::vector<double> failed;
  for (const SweepRow* row : rows) {
    if (const auto share = failed_share(*row, metric)) {
      failed.push_back(*share);
    }
  }
  const bool is_median =
      metric == Metric::kP50 || metric == Metric::kReadsP50 || metric == Metric::kWritesP50;
  // A tenth of what lies beyond the percentile. For p99 that is the limit of a sustained load.
  return is_latency(metric) && !failed.empty() &&
         median(failed) >= (is_median ? 0.05 : load::kFailedShareMax);
}

Contrast contrast_over(const std::vector<PointRuns>& points, Metric metric, Pairing pairing) {
  if (pairing == Pairing::kByRound) {
    const Rounds a = side_rounds(points, &PointRuns::a);
    const Rounds b = side_rounds(points, &PointRuns::b);
    const Samples rounds =
        metric == Metric::kAchieved ? throughput_by_round(a, b) : by_round(a, b, metric);
    if (const Contrast paired = paired_contrast(rounds, metric); paired.interval) {
      return paired;
    }
  }
  std::vector<Samples> samples;
  samples.reserve(points.size());
  for (const PointRuns& point : points) {
    samples.push_back({.a = known_metrics(point.a, metric), .b = known_metrics(point.b, metric)});
  }
  return unpaired_contrast(std::move(samples), metric);
}

}  // namespace

std::string_view to_string(Verdict verdict) noexcept {
  return enum_name(verdict, {"better", "equal", "unresolved", "worse"});
}

bool Contrast::decided() const {
  const double same = off_scale(0, metric);
  return interval && (interval->low > same || interval->high < same);
}

Verdict Contrast::verdict() const {
  if (!interval) {
    return Verdict::kUnresolved;
  }
  const bool is_share = metric == Metric::kFailed;
  const double shift = on_scale(*change, metric);
  if (decided() && std::abs(shift) >= (is_share ? load::kFailedShareMax : std::log(kRatioMin))) {
    const bool is_better = (shift > 0) == (metric == Metric::kAchieved);
    const Verdict seen = is_better ? Verdict::kBetter : Verdict::kWorse;
    return (is_better ? b_is_censored : a_is_censored) ? Verdict::kUnresolved : seen;
  }
  const double allowed = is_share ? load::kFailedShareMax : std::log1p(kEqualMargin);
  const bool is_inside =
      on_scale(interval->low, metric) >= -allowed && on_scale(interval->high, metric) <= allowed;
  return is_inside && !a_is_censored && !b_is_censored ? Verdict::kEqual : Verdict::kUnresolved;
}

Contrast Contrast::reversed() const {
  const auto inverse = [this](double value) {
    return metric == Metric::kFailed ? 0 - value : 1 / value;
  };
  Contrast other = *this;
  other.change = change ? std::optional(inverse(*change)) : std::nullopt;
  if (interval) {
    other.interval = {.low = inverse(interval->high), .high = inverse(interval->low)};
  }
  std::swap(other.a_is_censored, other.b_is_censored);
  return other;
}

Contrast Contrast::stated_as(double quotient) const {
  Contrast stated = *this;
  stated.change = quotient;
  if (interval && change) {
    stated.interval = {.low = interval->low * std::min(1.0, quotient / *change),
                       .high = interval->high * std::max(1.0, quotient / *change)};
  }
  return stated;
}

Rounds rounds_of(const std::vector<std::vector<const SweepRow*>>& points) {
  Rounds rounds;
  for (const auto& runs : points) {
    std::map<std::pair<std::uint64_t, std::string>, std::size_t> seen;
    for (const SweepRow* row : runs) {
      if (row->repeat) {
        rounds[{*row->repeat, row->direction, seen[{*row->repeat, row->direction}]++}].push_back(
            row);
      }
    }
  }
  std::erase_if(rounds, [&points](const auto& each) { return each.second.size() < points.size(); });
  return rounds;
}

std::optional<double> metric_of(std::span<const SweepRow* const> round, Metric metric) {
  const double weight = 1 / static_cast<double>(round.size());
  double mean = off_scale(0, metric);
  for (const SweepRow* row : round) {
    const auto number = metric_of(*row, metric);
    if (!number) {
      return std::nullopt;
    }
    mean = metric == Metric::kFailed ? mean + *number * weight : mean * std::pow(*number, weight);
  }
  return mean;
}

TimedRate timed_rate(std::span<const SweepRow* const> round) {
  TimedRate rate{.per_s = metric_of(round, Metric::kAchieved).value_or(0), .seconds = 0};
  for (const SweepRow* row : round) {
    rate.seconds += row->measure_s > 0 ? row->measure_s.value_or(1) : 1;
  }
  return rate;
}

std::optional<double> value_of_side(const std::vector<std::span<const SweepRow* const>>& rounds,
                                    Metric metric) {
  std::vector<double> values;
  std::map<std::uint64_t, TimedRate> rates;
  for (const auto& round : rounds) {
    if (const auto value = metric_of(round, metric)) {
      values.push_back(*value);
    }
    rates.emplace(rates.size(), timed_rate(round));
  }
  return values.empty()
             ? std::nullopt
             : std::optional(metric == Metric::kAchieved ? pooled(rates).estimate : median(values));
}

Contrast compare_sides(const std::vector<PointRuns>& points, Metric metric, Pairing pairing) {
  std::vector<PointRuns> whole = points;
  std::erase_if(whole, [metric](const PointRuns& point) {
    return is_censored(point.a, metric) || is_censored(point.b, metric);
  });
  if (!whole.empty()) {
    return contrast_over(whole, metric, pairing);
  }
  Contrast contrast = contrast_over(points, metric, pairing);
  for (const PointRuns& point : points) {
    contrast.a_is_censored = contrast.a_is_censored || is_censored(point.a, metric);
    contrast.b_is_censored = contrast.b_is_censored || is_censored(point.b, metric);
  }
  return contrast;
}

Contrast paired_contrast(const Samples& rounds, Metric metric) {
  // p50 and p99 are judged together, and share the risk of a false order.
  return paired_at(rounds, metric, is_latency(metric) ? 1 - (1 - kConfidence) / 2 : kConfidence);
}

Contrast unpaired_contrast(std::vector<Samples> points, Metric metric) {
  for (Samples& point : points) {
    for (std::vector<double>* side : {&point.a, &point.b}) {
      std::ranges::transform(*side, side->begin(),
                             [metric](double value) { return on_scale(value, metric); });
    }
  }
  return contrast_from(shift_of(points, kConfidence), metric, Contrast::Basis::kApart);
}

void Ranking::add(std::size_t first, std::size_t second, Verdict verdict) {
  if (is_different(verdict)) {
    --ranges_.at(verdict == Verdict::kBetter ? first : second).worst;
    ++ranges_.at(verdict == Verdict::kBetter ? second : first).best;
  }
}

}  // namespace raftperf::analysis
