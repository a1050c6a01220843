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
        "the median does not grow in proportion to the delay (by {:.1f} times, and then by {:.1f})",
        slopes.front(), slopes.back());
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
  if (!loaded.syncs.count || (has_network && !loaded.round_trips.count)) {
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
  constexpr double kShareLeftMax = 0.9;
  return knobs && regions_ms() && knobs->median_ms < kShareLeftMax * *regions_ms();
}

}  // namespace raftperf::analysis
