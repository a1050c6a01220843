// SPDX-License-Identifier: Apache-2.0
//
// The one comparison behind `bench`, `ab`, `compare` and the best value of a sweep: B against A in
// one metric. docs/COMPARING.md, "Comparisons", has the method.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "analysis/metric.h"
#include "analysis/pass_spread.h"
#include "analysis/shift.h"

namespace raftperf::analysis {

inline constexpr double kConfidence = 0.95;
/// A smaller ratio is no change, even when it is certain.
inline constexpr double kRatioMin = 1.01;
/// Two sides are equal if they certainly differ by less than this share.
inline constexpr double kEqualMargin = 0.05;

/// How B compares with A, for every command. A later value is less favourable to B.
enum class Verdict : std::uint8_t { kBetter, kEqual, kUnresolved, kWorse };

/// "better", "equal", "unresolved" or "worse".
std::string_view to_string(Verdict verdict) noexcept;

constexpr bool is_different(Verdict verdict) noexcept {
  return verdict == Verdict::kBetter || verdict == Verdict::kWorse;
}

struct Contrast {
  /// What the two sides had in common, and so what the confidence interval cancels.
  enum class Basis : std::uint8_t { kApart, kRounds };

  Metric metric = Metric::kAchieved;
  std::optional<double> change{};  ///< B / A, or B - A for `failed`.
  /// The confidence interval of `change`; none with too few runs. An end is 0 or infinite where a
  /// side is only a lower bound.
  std::optional<Shift::Interval> interval{};
  double confidence_max = 0;  ///< The highest confidence that so many runs can reach.
  Basis basis = Basis::kApart;
  // So many operations of that side failed that the percentile lacks its slow ones.
  bool a_is_censored = false;
  bool b_is_censored = false;

  /// A censored side looks faster than it is, so it can be worse, but neither better nor equal.
  [[nodiscard]] Verdict verdict() const;
  /// Whether the confidence interval says which side is greater.
  [[nodiscard]] bool decided() const;
  /// A against B.
  [[nodiscard]] Contrast reversed() const;
  /// This contrast with `quotient` as its ratio. The confidence interval grows to cover the same
  /// spread around that.
  [[nodiscard]] Contrast stated_as(double quotient) const;
};

/// `ratio`, `low`, `high`, `decided`, `standing` and `basis`. An open end is null.
record::Json to_json(const Contrast& contrast);

/// The runs of one point.
struct PointRuns {
  std::vector<const SweepRow*> a;
  std::vector<const SweepRow*> b;
};

/// Repeat, direction, and a count that keeps apart the same repeat of several sweeps.
using Round = std::tuple<std::uint64_t, std::string, std::size_t>;
/// One side's run at each point, in the rounds that have them all.
using Rounds = std::map<Round, std::vector<const SweepRow*>>;

/// `points` has one side's runs at each point.
Rounds rounds_of(const std::vector<std::vector<const SweepRow*>>& points);

/// The geometric mean over the runs of a round, so that each point counts alike; of `failed` the
/// arithmetic mean. None if a run lacks the metric.
std::optional<double> metric_of(std::span<const SweepRow* const> round, Metric metric);

/// The throughput of a round, with the time that its runs measured; 0/s if a run lacks it.
TimedRate timed_rate(std::span<const SweepRow* const> round);

/// The value of a side with these rounds. Its throughput is that of all operations over all the
/// time, and any other metric is the median of the rounds. None if no round has the metric.
std::optional<double> value_of_side(const std::vector<std::span<const SweepRow* const>>& rounds,
                                    Metric metric);

enum class Pairing : std::uint8_t { kByRound, kNone };

/// Compares B with A over all points, each point only with itself. Runs are paired if that is asked
/// for and they share two rounds. The ratio of throughput is then the quotient of both sides'
/// pooled rounds.
///
/// A percentile is censored where so many operations failed that they can have moved it. Such
/// points are left out, unless all are; then the result says which side is censored.
Contrast compare_sides(const std::vector<PointRuns>& points, Metric metric, Pairing pairing);

/// Compares paired values: `a[i]` and `b[i]` are from the same round.
/// REQUIRES: they are positive, unless the metric is `failed`.
Contrast paired_contrast(const Samples& rounds, Metric metric);
/// Compares unpaired values. REQUIRES: they are positive, unless the metric is `failed`.
Contrast unpaired_contrast(std::vector<Samples> points, Metric metric);

/// The ranks that a side may have, counted from 1.
struct RankRange {
  std::size_t best = 1;
  std::size_t worst = 1;
};

/// Derives ranks from the verdicts on pairs.
class Ranking {
 public:
  explicit Ranking(std::size_t sides) : ranges_(sides, {1, sides}) {}

  /// `verdict` is that of `first` against `second`. REQUIRES: each pair once.
  void add(std::size_t first, std::size_t second, Verdict verdict);
  [[nodiscard]] RankRange of(std::size_t side) const { return ranges_.at(side); }

 private:
  std::vector<RankRange> ranges_;
};

}  // namespace raftperf::analysis
