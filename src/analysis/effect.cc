// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cmath>
#include <iterator>

#include "analysis/comparison.h"
#include "base/enum_name.h"
#include "metrics/judgement.h"

namespace raftperf::analysis {
namespace {

std::optional<double> median_figure(const std::vector<const SweepRow*>& rows, Metric metric) {
  std::vector<double> values;
  for (const SweepRow* row : rows) {
    if (const auto value = figure_of(*row, metric)) {
      values.push_back(*value);
    }
  }
  return values.empty() ? std::nullopt : std::optional(median(values));
}

/// Whether the two sides ran at the same time, as in `ab`.
bool took_turns(const PointRuns& point) {
  const auto span_of = [](const std::vector<const SweepRow*>& rows) {
    const auto [first, last] = std::ranges::minmax(rows, {}, &SweepRow::start_utc);
    return std::pair(first->start_utc, last->start_utc);
  };
  if (point.a.empty() || point.b.empty()) {
    return false;
  }
  const auto [a_first, a_last] = span_of(point.a);
  const auto [b_first, b_last] = span_of(point.b);
  return !a_first.empty() && !b_first.empty() && a_first < b_last && b_first < a_last;
}

/// What the runs of these points show together.
Effect effect_of(const std::vector<PointRuns>& points, Metric metric) {
  const bool is_paired = std::ranges::all_of(points, took_turns);
  return effect_from(contrast_of(points, metric, is_paired ? Pairing::kByRound : Pairing::kNone));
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
  const Standing standing = contrast.standing();
  effect.verdict = standing == Standing::kBetter                      ? Verdict::kBetter
                   : standing == Standing::kWorse                     ? Verdict::kWorse
                   : contrast.a_is_censored || contrast.b_is_censored ? Verdict::kFailed
                   : contrast.interval                                ? Verdict::kNoDifference
                   : contrast.change                                  ? Verdict::kFewRuns
                                                                      : Verdict::kNotMeasured;
  return effect;
}

Standing standing_of(const Effect& effect) {
  return effect.verdict == Verdict::kBetter         ? Standing::kBetter
         : effect.verdict == Verdict::kWorse        ? Standing::kWorse
         : effect.verdict == Verdict::kNoDifference ? effect.standing()
                                                    : Standing::kUnresolved;
}

std::string_view to_string(Verdict verdict) noexcept {
  return enum_name(verdict, {"better", "worse", "mixed", "no difference seen", "cannot tell: runs",
                             "cannot tell: failed", "cannot tell: none"});
}

Effects effects_at(const PointRuns& point) {
  Effects effects;
  for (std::size_t i = 0; i < kMetrics.size(); ++i) {
    effects[i] = effect_of({point}, kMetrics[i]);
    effects[i].a = median_figure(point.a, kMetrics[i]);
    effects[i].b = median_figure(point.b, kMetrics[i]);
  }
  return effects;
}

Effects effects_over(const std::vector<PointRuns>& points, const std::vector<Effects>& at_points) {
  Effects effects;
  for (std::size_t i = 0; i < kMetrics.size(); ++i) {
    std::vector<PointRuns> whole;
    std::copy_if(points.begin(), points.end(), std::back_inserter(whole),
                 [&](const PointRuns& point) {
                   return !is_censored(point.a, kMetrics[i]) && !is_censored(point.b, kMetrics[i]);
                 });
    effects[i] = effect_of(whole, kMetrics[i]);
    if (whole.empty()) {
      effects[i].verdict = Verdict::kFailed;
    }
    const auto any = [&](Verdict verdict) {
      return std::any_of(at_points.begin(), at_points.end(),
                         [&](const Effects& at) { return at[i].verdict == verdict; });
    };
    if (any(Verdict::kBetter) && any(Verdict::kWorse)) {
      effects[i].verdict = Verdict::kMixed;
    }
  }
  return effects;
}

}  // namespace raftperf::analysis
