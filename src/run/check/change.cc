// SPDX-License-Identifier: Apache-2.0
#include "check/change.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <vector>

namespace raftperf::load {
namespace {

// The two levels are then each 25 % from their midpoint, the margin of any latency.
constexpr double kP50Ratio = 5.0 / 3;
constexpr double kP50MinUs = 50;
constexpr double kThroughputRatio = 4.0 / 3;
// With fewer operations per second, the count varies by more than that ratio.
constexpr double kPerSecondMin = 20;
// One odd second at either end is a spike, and two may be a slow one.
constexpr std::size_t kSideMin = 3;
// Each side may have this share of its seconds nearer to the other level.
constexpr double kStrayShareMax = 0.1;
// A shorter outage cannot move the median of a second.
constexpr Duration kMovesMedian = std::chrono::milliseconds{250};

/// The outages that ended within the window, each with some time for its backlog to drain.
class PassedPauses {
 public:
  explicit PassedPauses(const Summary& summary) {
    for (const Window outage : summary.outages()) {
      const Duration length = outage.end - outage.start;
      if (length >= kMovesMedian && outage.end < summary.window.end) {
        spans_.push_back({outage.start - summary.window.start,
                          outage.end + std::min(length, kIntervalLength) - summary.window.start});
      }
    }
  }

  [[nodiscard]] bool empty() const { return spans_.empty(); }
  [[nodiscard]] bool touch(std::int64_t second) const {
    const auto next = std::ranges::upper_bound(spans_, second * kIntervalLength, {}, &Window::end);
    return next != spans_.end() && next->start < (second + 1) * kIntervalLength;
  }

 private:
  std::vector<Window> spans_;  ///< Since the start of the window.
};

/// One value per second, and the second in which each began.
struct Series {
  std::vector<double> values;
  std::vector<double> starts_s;
};

double median_of(std::span<const double> values) {
  std::vector<double> sorted(values.begin(), values.end());
  std::sort(sorted.begin(), sorted.end());
  return (sorted[(sorted.size() - 1) / 2] + sorted[sorted.size() / 2]) / 2;
}

struct Fit {
  std::size_t split = 0;  ///< The first second of the later level.
  double explained = 0;   ///< The explained part of the sum of squares about the mean.
};

/// Two levels, by least squares. REQUIRES: 0 < side_min <= values.size() / 2.
Fit fit_levels(const std::vector<double>& values, std::size_t side_min) {
  const auto count = static_cast<double>(values.size());
  const double mean = std::accumulate(values.begin(), values.end(), 0.0) / count;
  Fit best{.split = side_min};
  double sum = 0;
  for (std::size_t split = 1; split + side_min <= values.size(); ++split) {
    sum += values[split - 1] - mean;
    const auto left = static_cast<double>(split);
    const double explained = sum * sum * count / (left * (count - left));
    if (split >= side_min && explained > best.explained) {
      best = {.split = split, .explained = explained};
    }
  }
  return best;
}

double explained_by_line(const std::vector<double>& values) {
  const double middle = static_cast<double>(values.size() - 1) / 2;
  double covariance = 0;
  double variance = 0;
  for (std::size_t i = 0; i < values.size(); ++i) {
    const double x = static_cast<double>(i) - middle;
    covariance += x * values[i];
    variance += x * x;
  }
  return covariance * covariance / variance;
}

/// So that a spike does not decide where a level ends.
std::vector<double> without_spikes(const std::vector<double>& values) {
  std::vector<double> smooth = values;
  for (std::size_t i = 1; i + 1 < values.size(); ++i) {
    smooth[i] = median_of(std::span(values).subspan(i - 1, 3));
  }
  return smooth;
}

struct Described {
  Change change;
  bool is_clear = false;  ///< The seconds before and after hardly overlap.
};

/// As a step or as a trend, whichever fits better.
Described describe(const Series& series, std::size_t side_min, double length_s) {
  const std::vector<double> smooth = without_spikes(series.values);
  const Fit levels = fit_levels(smooth, side_min);
  const bool is_trend = explained_by_line(smooth) > levels.explained;
  const std::size_t ends = std::max(side_min, smooth.size() / 10);
  const std::span all(series.values);
  const auto early = all.first(is_trend ? ends : levels.split);
  const auto late = all.last(is_trend ? ends : all.size() - levels.split);
  const Change change{.before = median_of(early),
                      .after = median_of(late),
                      .from_s = is_trend ? 0 : series.starts_s[levels.split],
                      .to_s = is_trend ? length_s : series.starts_s[levels.split]};
  const auto stays_near = [](std::span<const double> side, double own, double other) {
    const auto strays = std::count_if(side.begin(), side.end(), [=](double value) {
      return std::abs(value - other) < std::abs(value - own);
    });
    return static_cast<double>(strays) <= kStrayShareMax * static_cast<double>(side.size());
  };
  return {.change = change,
          .is_clear = stays_near(early, change.before, change.after) &&
                      stays_near(late, change.after, change.before)};
}

std::optional<Change> find_change(const Series& series, double length_s, double ratio,
                                  double difference_min) {
  if (series.values.size() < 2 * kSideMin) {
    return std::nullopt;
  }
  const Described found = describe(series, kSideMin, length_s);
  const auto [low, high] = std::minmax(found.change.before, found.change.after);
  return found.is_clear && high > ratio * low && high - low > difference_min
             ? std::optional(found.change)
             : std::nullopt;
}

double in_us(Duration time) { return std::chrono::duration<double, std::micro>(time).count(); }

Series without_pauses(const Series& series, const Summary& summary) {
  const PassedPauses pauses(summary);
  Series calm;
  for (std::size_t i = 0; i < series.values.size(); ++i) {
    if (!pauses.touch(static_cast<std::int64_t>(series.starts_s[i]))) {
      calm.values.push_back(series.values[i]);
      calm.starts_s.push_back(series.starts_s[i]);
    }
  }
  return calm;
}

Series p50_series(const Summary& summary) {
  Series series;
  for (const SecondLatency& second : summary.by_second) {
    series.values.push_back(in_us(second.p50));
  }
  // `by_second` has only the seconds with an ok response.
  for (const SecondOutcome& second : summary.timeline) {
    if (second.index >= 0 && second.p99) {
      series.starts_s.push_back(static_cast<double>(second.index));
    }
  }
  while (series.starts_s.size() < series.values.size()) {
    series.starts_s.push_back(static_cast<double>(series.starts_s.size()));
  }
  return without_pauses(series, summary);
}

std::optional<Change> named(std::optional<Change> change, const char* quantity) {
  if (change) {
    change->quantity = quantity;
  }
  return change;
}

}  // namespace

std::optional<Change> find_p50_change(const Summary& summary) {
  return named(find_change(p50_series(summary), summary.measure_s(), kP50Ratio, kP50MinUs),
               "p50_us");
}

std::optional<Change> find_throughput_change(const Summary& summary,
                                             std::span<const std::uint64_t> completed_by_second) {
  Series series;
  const auto whole = static_cast<std::size_t>(summary.measure_s());
  for (std::size_t i = 0; i < std::min(whole, completed_by_second.size()); ++i) {
    series.values.push_back(static_cast<double>(completed_by_second[i]));
    series.starts_s.push_back(static_cast<double>(i));
  }
  return named(find_change(without_pauses(series, summary), summary.measure_s(), kThroughputRatio,
                           kPerSecondMin),
               "throughput_per_s");
}

std::optional<Change> p50_of_thirds(const Summary& summary) {
  if (!summary.p50_first_third || !summary.p50_last_third) {
    return std::nullopt;
  }
  Change change{.before = in_us(*summary.p50_first_third),
                .after = in_us(*summary.p50_last_third),
                .to_s = summary.measure_s()};
  if (!PassedPauses(summary).empty()) {
    const Series calm = p50_series(summary);
    const std::size_t third = calm.values.size() / 3;
    if (third < kSideMin) {
      return std::nullopt;  // What is left may all be the backlog.
    }
    change.before = median_of(std::span(calm.values).first(third));
    change.after = median_of(std::span(calm.values).last(third));
  }
  return change;
}

Change describe_p50_change(const Summary& summary) {
  Change change = p50_of_thirds(summary).value();
  if (const Series series = p50_series(summary); series.values.size() >= 3) {
    const Change fitted = describe(series, 1, summary.measure_s()).change;
    const bool agrees = (fitted.after > fitted.before) == (change.after > change.before);
    change = agrees && fitted.after != fitted.before ? fitted : change;
  }
  change.quantity = "p50_us";
  return change;
}

}  // namespace raftperf::load
