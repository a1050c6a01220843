// SPDX-License-Identifier: Apache-2.0
#include "analysis/waits.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "base/check.h"

namespace raftperf::analysis {
namespace {

// With steps of about 10 ms, this is what a busy machine adds to a median.
constexpr double kCountTolerance = 0.3;
// Batches form differently at each delay, so the slopes of a large count differ by more.
constexpr double kRelativeTolerance = 0.2;

double slope_between(const DelayedMedian& low, const DelayedMedian& high) {
  return (high.median_ms.value() - low.median_ms.value()) / (high.delay_ms - low.delay_ms);
}

/// What `delay_ms` adds to the first median of the line; none if a median is missing.
std::optional<double> rise_along(const std::vector<DelayedMedian>& line,
                                 std::optional<double> delay_ms) {
  if (!delay_ms) {
    return 0;
  }
  if (line.size() < 2 ||
      !std::ranges::all_of(line, [](const auto& each) { return each.median_ms.has_value(); })) {
    return std::nullopt;
  }
  const auto high = std::ranges::lower_bound(line.begin() + 1, line.end() - 1, *delay_ms, {},
                                             &DelayedMedian::delay_ms);
  const DelayedMedian& from = *delay_ms > line.back().delay_ms ? line.front() : *(high - 1);
  return high->median_ms.value() - line.front().median_ms.value() +
         std::max(0.0, slope_between(from, *high)) * (*delay_ms - high->delay_ms);
}

}  // namespace

std::optional<int> WaitCount::whole() const {
  constexpr double kWholeWithin = 0.25;
  return count && std::abs(*count - std::round(*count)) <= kWholeWithin
             ? std::optional(static_cast<int>(std::round(*count)))
             : std::nullopt;
}

WaitCount count_waits(std::vector<DelayedMedian> medians) {
  CHECK(medians.size() >= 3 && std::ranges::is_sorted(medians, {}, &DelayedMedian::delay_ms));
  WaitCount waits{.medians = std::move(medians)};
  const std::vector<DelayedMedian>& line = waits.medians;
  for (const DelayedMedian& point : line) {
    if (!point.median_ms) {
      waits.why_not = fmt::format("with {:g} ms, {}", point.delay_ms, point.problem);
      return waits;
    }
  }
  std::vector<double> slopes;
  for (std::size_t i = 1; i < line.size(); ++i) {
    slopes.push_back(slope_between(line[i - 1], line[i]));
  }
  const double overall = slope_between(line.front(), line.back());
  const auto [least, most] = std::ranges::minmax(slopes);
  if (most - least > std::max(kCountTolerance, kRelativeTolerance * overall) ||
      overall < -kCountTolerance) {
    waits.why_not = fmt::format(
        "the median does not grow evenly: delays of {:g}, {:g} and {:g} ms gave {:.1f}, {:.1f} and "
        "{:.1f} ms",
        line[0].delay_ms, line[1].delay_ms, line.back().delay_ms, line[0].median_ms.value(),
        line[1].median_ms.value(), line.back().median_ms.value());
  } else if (overall < 1 - kCountTolerance && line.back().median_ms >= line.back().delay_ms) {
    waits.why_not =
        fmt::format("an operation takes {:.0f} ms in any case, which can hide a delay of {:g} ms",
                    line.front().median_ms.value(), line.back().delay_ms);
  } else {
    waits.count = std::max(0.0, overall);
  }
  return waits;
}

std::optional<double> Explanation::zones_ms() const {
  const auto& line = loaded.round_trips.medians;
  return line.empty() ? std::nullopt : line.front().median_ms;
}

std::optional<double> Explanation::regions_ms() const {
  const auto& line = loaded.round_trips.medians;
  return line.empty() ? std::nullopt : line.back().median_ms;
}

std::optional<LatencyParts> Explanation::parts() const {
  const bool has_network = !loaded.round_trips.medians.empty();
  if (!loaded.syncs.count || !predicted_ms({}, {}) || (has_network && !loaded.round_trips.count)) {
    return std::nullopt;
  }
  const DelayedMedian& shortest = loaded.syncs.medians.front();
  const double median = shortest.median_ms.value();
  const double network =
      has_network ? *loaded.round_trips.count * loaded.round_trips.medians.front().delay_ms : 0;
  const double disk = *loaded.syncs.count * shortest.delay_ms;
  // Short delays cause less queueing than the long ones from which the counts come.
  const double scale = network + disk > median ? median / (network + disk) : 1;
  return LatencyParts{.network_ms = scale * network,
                      .disk_ms = scale * disk,
                      .rest_ms = std::max(0.0, median - network - disk)};
}

std::optional<double> Explanation::predicted_ms(std::optional<double> rtt_ms,
                                                std::optional<double> sync_ms) const {
  const auto network = rise_along(loaded.round_trips.medians, rtt_ms);
  const auto disk = rise_along(loaded.syncs.medians, sync_ms);
  const auto base =
      loaded.syncs.medians.empty() ? std::nullopt : loaded.syncs.medians.front().median_ms;
  return base && network && disk ? std::optional(std::max(std::min(*base, undelayed_ms.value_or(0)),
                                                          *base + *network + *disk))
                                 : std::nullopt;
}

bool Explanation::queues_for_network() const {
  const auto zones = zones_ms();
  const auto regions = regions_ms();
  if (!zones || !regions || !idle.round_trips.count) {
    return false;
  }
  const auto& line = loaded.round_trips.medians;
  return slope_between(line.front(), line.back()) > *idle.round_trips.count + kCountTolerance / 2;
}

bool Explanation::knobs_decide() const {
  constexpr double kShareLeftMax = 0.75;
  return knobs && regions_ms() && knobs->median_ms < kShareLeftMax * *regions_ms();
}

}  // namespace raftperf::analysis
