// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cmath>
#include <iterator>

#include "analysis/comparison.h"
#include "base/enum_name.h"
#include "metrics/judgement.h"

namespace raftperf::analysis {
namespace {

std::optional<double> value_at(const std::vector<const SweepRow*>& rows, Metric metric) {
  std::vector<std::span<const SweepRow* const>> rounds;
  rounds.reserve(rows.size());
  for (const SweepRow* const& row : rows) {
    rounds.emplace_back(&row, 1);
  }
  return value_of_side(rounds, metric);
}

}  // namespace

Effect effect_from(const Contrast& contrast) {
  Effect effect{contrast};
  if (const auto& interval = contrast.interval) {
    const double change = *contrast.change;
    effect.visible =
        contrast.metric == Metric::kFailed
            ? std::max({interval->high - change, change - interval->low, load::kFailedShareMax})
            : std::max({interval->high / change, change / interval->low, kRatioMin});
  }
  effect.stated = contrast.verdict();
  effect.obstacle = effect.stated != Verdict::kUnresolved              ? Obstacle::kNone
                    : contrast.a_is_censored || contrast.b_is_censored ? Obstacle::kFailed
                    : contrast.interval                                ? Obstacle::kNone
                    : contrast.change                                  ? Obstacle::kFewRuns
                                                                       : Obstacle::kNotMeasured;
  return effect;
}

void Effect::weigh_points(const std::vector<Verdict>& at_points) {
  if (std::ranges::count(at_points, Verdict::kBetter) > 0 &&
      std::ranges::count(at_points, Verdict::kWorse) > 0) {
    stated = Verdict::kUnresolved;
    obstacle = Obstacle::kMixed;
  }
}

std::string_view Effect::words() const {
  return is_different(stated)
             ? to_string(stated)
             : enum_name(obstacle, {"no difference seen", "mixed", "cannot tell: runs",
                                    "cannot tell: failed", "cannot tell: none"});
}

Effects effects_at(const PointRuns& point, Pairing pairing) {
  Effects effects;
  for (std::size_t i = 0; i < kMetrics.size(); ++i) {
    effects[i] = effect_from(compare_sides({point}, kMetrics[i], pairing));
    effects[i].a = value_at(point.a, kMetrics[i]);
    effects[i].b = value_at(point.b, kMetrics[i]);
  }
  return effects;
}

Effects effects_over(const std::vector<PointRuns>& points, const std::vector<Effects>& at_points,
                     Pairing pairing) {
  Effects effects;
  std::vector<Verdict> verdicts(at_points.size());
  for (std::size_t i = 0; i < kMetrics.size(); ++i) {
    std::ranges::transform(at_points, verdicts.begin(),
                           [i](const auto& at) { return at[i].stated; });
    effects[i] = effect_from(compare_sides(points, kMetrics[i], pairing));
    effects[i].weigh_points(verdicts);
  }
  return effects;
}

}  // namespace raftperf::analysis
