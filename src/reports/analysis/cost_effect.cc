// SPDX-License-Identifier: Apache-2.0
#include "analysis/cost_effect.h"

#include <algorithm>

#include "analysis/cost_metrics.h"

namespace raftperf::analysis {
namespace {

std::vector<double> known_values(const std::vector<const SweepRow*>& rows,
                                 const CostMetric& cost_metric) {
  std::vector<double> values;
  for (const SweepRow* row : rows) {
    if (const auto value = cost_metric.of(*row)) {
      values.push_back(*value);
    }
  }
  return values;
}

template <typename Predicate>
bool all_values(const std::vector<Samples>& points, const Predicate& holds) {
  return std::ranges::all_of(points, [&](const Samples& point) {
    return std::ranges::all_of(point.a, holds) && std::ranges::all_of(point.b, holds);
  });
}

/// Zero has no logarithm. The rank test is the same on any scale, but gives no ratio on this one.
Effect effect_without_ratio(const std::vector<Samples>& points, bool more_is_better) {
  const auto shift = shift_of(points, kConfidence);
  if (!shift) {
    return {};
  }
  Effect effect{{.confidence_max = shift->confidence_max}};
  effect.obstacle = shift->interval ? Obstacle::kNone : Obstacle::kFewRuns;
  if (shift->interval && (shift->interval->low > 0 || shift->interval->high < 0)) {
    effect.stated = (shift->estimate > 0) == more_is_better ? Verdict::kBetter : Verdict::kWorse;
  }
  return effect;
}

Effect cost_effect(const std::vector<Samples>& points, const CostMetric& cost_metric) {
  const bool more_is_better = cost_metric.quantity == CostMetric::Quantity::kEntriesPerSync;
  return all_values(points, [](double value) { return value > 0; })
             ? effect_from(
                   unpaired_contrast(points, more_is_better ? Metric::kAchieved : Metric::kP50))
             : effect_without_ratio(points, more_is_better);
}

}  // namespace

std::vector<CostEffect> cost_effects(const std::vector<PointRuns>& points) {
  std::vector<CostEffect> effects;
  for (const CostMetric& cost_metric : kCostMetrics) {
    std::vector<Samples> samples;
    std::vector<Verdict> verdicts;
    for (const PointRuns& point : points) {
      Samples both{.a = known_values(point.a, cost_metric),
                   .b = known_values(point.b, cost_metric)};
      if (!both.a.empty() && !both.b.empty()) {
        verdicts.push_back(cost_effect({both}, cost_metric).stated);
        samples.push_back(std::move(both));
      }
    }
    if (all_values(samples, [](double value) { return value == 0; })) {
      continue;
    }
    Effect effect = cost_effect(samples, cost_metric);
    if (points.size() == 1) {
      effect.a = median(samples.front().a);
      effect.b = median(samples.front().b);
    }
    effect.weigh_points(verdicts);
    effects.push_back({.figure = &cost_metric, .effect = effect});
  }
  return effects;
}

}  // namespace raftperf::analysis
