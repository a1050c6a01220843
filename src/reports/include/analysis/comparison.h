// SPDX-License-Identifier: Apache-2.0
//
// "Did my change help?": runs under A against runs under B, point by point. docs/REGRESSIONS.md
// has the rules and the method.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "analysis/contrast.h"
#include "base/result.h"
#include "record/sweep_row.h"

namespace raftperf::analysis {

/// What keeps an effect from being resolved, other than the spread of the runs.
enum class Obstacle : std::uint8_t {
  kNone,
  kMixed,  ///< It is better at one point and worse at another.
  kFewRuns,
  kFailed,  ///< Percentiles are of what was answered, and too much was not.
  kNotMeasured,
};

/// What became of one metric. Latencies are in ns, `achieved` is per second, `failed` the share of
/// the scheduled operations that were not answered ok.
struct Effect : Contrast {
  std::optional<double> a{};  ///< By `value_of_side`; none for several points together.
  std::optional<double> b{};
  /// The smallest change that would have shown: a factor, up or down; of `failed` a difference.
  std::optional<double> visible{};
  /// The contrast's verdict, unless single points or a test without a ratio say otherwise.
  Verdict stated = Verdict::kUnresolved;
  Obstacle obstacle = Obstacle::kNotMeasured;

  /// Makes it unresolved if it is better at one of the single points and worse at another.
  void weigh_points(const std::vector<Verdict>& at_points);
  /// The JSON field `verdict`: "better", "worse", "mixed", "no difference seen", or "cannot tell: "
  /// and a word for why.
  [[nodiscard]] std::string_view words() const;
};

Effect effect_from(const Contrast& contrast);

/// Whether anybody expects this effect: nobody does of reads where there are none.
[[nodiscard]] constexpr bool applies(Metric metric, const Effect& effect) noexcept {
  return metric <= Metric::kFailed || effect.obstacle != Obstacle::kNotMeasured;
}

using Effects = std::array<Effect, kMetrics.size()>;  ///< In the order of `kMetrics`.

Effects effects_at(const PointRuns& point, Pairing pairing);

/// Over several points, each compared only with itself, if the change is the same factor at all
/// of them. `at_points` has the effects of each.
Effects effects_over(const std::vector<PointRuns>& points, const std::vector<Effects>& at_points,
                     Pairing pairing);

struct CostMetric;

/// What became of a cost. It explains the other effects, and counts for no verdict.
struct CostEffect {
  const CostMetric* figure = nullptr;  ///< One of `kCostMetrics`.
  Effect effect;
};

// So far one point; from here on all runs of two places.

/// What was asked of a run, by the option's key: {"rate", "5000"}, {"set", "pipeline=4"}. What
/// was left at its default is absent, unless the row has a column for it.
using Asked = std::map<std::string, std::string, std::less<>>;

Asked asked_of(const SweepRow& row);

/// Empty: not asked.
std::string value_of(const Asked& asked, std::string_view key);

/// Which side of `ab` a run with these options is: its executable, or "set=batch_max=1" where the
/// `baseline` has that form and so names a setting.
std::string ab_side(const Asked& asked, std::string_view baseline);

/// What has more than one value in these rows, the load aside, each with its values:
/// "set=pipeline=1", "set=pipeline=4". For whoever has to choose.
std::vector<std::string> choices_in(const std::vector<SweepRow>& rows);

/// Runs that are compared with others.
struct Side {
  std::vector<SweepRow> rows;
  /// "set=pipeline=4": only the runs of which this was asked. Empty: all.
  std::string only;
  std::string table{};  ///< Where the rows were read from. The rounds of one table are paired.
};

/// The rows that a side compares.
std::vector<SweepRow> chosen_of(const Side& side);

struct ComparedPoint {
  Asked asked;
  std::size_t runs_a = 0;
  std::size_t runs_b = 0;
  Effects effects;
  std::optional<std::uint64_t> max_inflight;  ///< The limit in force, if all runs had the same.
  std::vector<CostEffect> costs{};
};

struct Comparison {
  std::vector<Difference> changes;    ///< What was asked differently: the change, as far as known.
  std::vector<Difference> unlike;     ///< What nobody asked for, and makes it unfair.
  std::vector<ComparedPoint> points;  ///< By rising load; at least one.
  Effects together;                   ///< Over all points.
  std::vector<std::string> notes;     ///< What was left out, and what else to know; a line each.
  std::vector<CostEffect> costs{};    ///< Over all points.
};

/// Points are matched by all that was asked for. What may differ is what `only` names on both
/// sides, and the system or an option without a column of its own, if A has one value of it
/// throughout and B another. Runs with an INVALID measurement or a planned fault are left out.
///
/// The error is one line: nothing to compare, no point in both, runs in both, a side with two
/// set-ups at one point, or measurement versions that differ. REQUIRES: `only` is empty or names
/// the same key on both sides.
Result<Comparison> compare(const Side& a, const Side& b);

/// docs/RECORD_FORMAT.md describes it.
record::Json to_json(const Comparison& comparison);

}  // namespace raftperf::analysis
