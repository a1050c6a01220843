// SPDX-License-Identifier: Apache-2.0
//
// `compare`, `ab`, a sweep's best value and the pairs of `bench` read the same random tables.
#include <gtest/gtest.h>

#include <cmath>
#include <random>

#include "analysis/comparison.h"
#include "analysis/findings.h"
#include "analysis/margin.h"
#include "analysis/point.h"
#include "analysis/rows_for_test.h"
#include "analysis/value_comparison.h"

namespace raftperf::analysis {
namespace {

/// The optional columns that a table lacks.
enum Lacks : unsigned { kOk = 1, kScheduled = 2, kErrors = 4, kStart = 8, kAllLacks = 16 };

struct RandomTable {
  unsigned seed = 0;
  bool is_closed = seed % 3 == 0;
  unsigned lacks = 0;
  std::size_t loads = 1 + seed % 2;

  /// Interleaved rounds of two builds, which differ by chance in speed and in failures.
  [[nodiscard]] std::vector<SweepRow> rows() const {
    std::mt19937 random(seed);
    std::lognormal_distribution<double> noise(0, 0.03);
    const auto one_of = [&random](std::array<double, 4> values) { return values.at(random() % 4); };
    const double slowdown = one_of({1, 1, 0.7, 1.4});
    const std::array failing{one_of({0, 0, 0.004, 0.2}), one_of({0, 0, 0.004, 0.2})};
    const std::uint64_t repeats = 2 + random() % 5;
    std::vector<SweepRow> rows;
    for (std::uint64_t run = 0; run < 2 * loads * repeats; ++run) {
      const bool is_new = run % 2 == 1;
      const std::uint64_t load = 1 + run / 2 % loads;
      const double slower = is_new ? slowdown : 1;
      SweepRow row{{.system = "x", .variant = is_new ? "executable=new" : "executable=old"}};
      row.mode = is_closed ? "closed" : "open";
      row.outstanding = 10 * load;
      row.offered_per_s =
          is_closed ? std::nullopt : std::optional(1000.0 * static_cast<double>(load));
      row.measure_s = 10;
      row.repeat = 1 + run / (2 * loads);
      row.start_utc = (lacks & kStart) != 0 ? "" : fmt::format("2026-01-01T00:00:{:02}Z", run);
      row.achieved_per_s =
          1000.0 * static_cast<double>(load) * noise(random) / (is_closed ? slower : 1);
      row.p50_ns = std::llround(1e6 * slower * noise(random));
      row.p99_ns = std::llround(3e6 * slower * noise(random));
      // Only the highest load fails, partly by drops and partly by errors.
      const std::uint64_t due = 10'000 * load;
      const auto third = static_cast<std::uint64_t>(
          load == loads ? failing.at(is_new ? 1 : 0) * static_cast<double>(due) * noise(random) / 3
                        : 0);
      const auto unless = [this](Lacks column, std::uint64_t value) {
        return (lacks & column) != 0 ? std::nullopt : std::optional(value);
      };
      row.dropped = third;
      row.rejected = row.unknown = unless(kErrors, third);
      row.scheduled = unless(kScheduled, due);
      row.ok = unless(kOk, due - 3 * third);
      rows.push_back(row);
    }
    return rows;
  }
};

Comparison compare_builds(const std::vector<SweepRow>& rows) {
  return compare({rows, "executable=old", "table"}, {rows, "executable=new", "table"}).value();
}

const Effect& effect_in(const Comparison& comparison, Metric metric) {
  return comparison.together.at(static_cast<std::size_t>(metric));
}

void expect_same(const Contrast& one, const Contrast& other) {
  ASSERT_TRUE(one.interval && other.interval);
  EXPECT_EQ(one.verdict(), other.verdict());
  EXPECT_NEAR(*one.change, *other.change, 1e-9);
  EXPECT_NEAR(one.interval->low, other.interval->low, 1e-9);
  EXPECT_NEAR(one.interval->high, other.interval->high, 1e-9);
}

TEST(Agreement, CompareASweepAndAMarginGiveTheSameRatiosAndVerdicts) {
  std::set<Verdict> seen;
  for (unsigned seed = 0; seed < 480; ++seed) {
    SCOPED_TRACE(seed);
    const RandomTable table{.seed = seed, .lacks = seed / 6 % kAllLacks};
    const std::vector<SweepRow> rows = table.rows();
    const Comparison compared = compare_builds(rows);
    const ValueComparison values = compare_values(rows).at(0);
    const std::size_t candidate = value_of(values.values[0].asked, "executable") == "new" ? 0 : 1;
    const ValuePair pair = values.pair(candidate, 1 - candidate).value();
    const MarginResult margin = check_margin(rows, {.baseline = "old", .candidate = "new"});
    for (const Metric metric : {Metric::kP50, Metric::kP99, Metric::kAchieved, Metric::kFailed}) {
      const Effect& effect = effect_in(compared, metric);
      ASSERT_EQ(pair.contrasts.contains(metric), effect.change.has_value());
      if (!effect.change) {
        continue;
      }
      expect_same(effect, pair.contrasts.at(metric));
      seen.insert(effect.verdict());
      if (table.loads == 1) {
        EXPECT_NEAR(*effect.b, values.values[candidate].metrics.at(metric), 1e-6);
      }
      if (is_latency(metric) || metric == values.metrics.front()) {
        EXPECT_EQ(margin.got_worse.contains(metric), effect.verdict() == Verdict::kWorse);
      }
    }
    if (effect_in(compared, values.metrics.front()).verdict() == Verdict::kWorse) {
      EXPECT_EQ(margin.outcome, Verdict::kWorse);
    }
  }
  EXPECT_EQ(seen.size(), 4U);
}

TEST(Agreement, TwoSystemsAreComparedLikeTwoBuilds) {
  int ordered = 0;
  for (unsigned seed = 0; seed < 200; seed += 2) {
    SCOPED_TRACE(seed);
    std::vector<SweepRow> rows = RandomTable{.seed = seed, .is_closed = true}.rows();
    const Effect builds = effect_in(compare_builds(rows), Metric::kAchieved);
    for (SweepRow& row : rows) {
      row.system = std::exchange(row.variant, "").substr(std::string_view("executable=").size());
      row.trial = "peak";
    }
    for (const char* system : {"old", "new"}) {  // Every search has a run at a fixed rate too.
      SweepRow& row = rows.emplace_back(comfortable(100));
      row.system = system;
      row.trial = "reference";
    }
    const Answer found = answer(rows);
    ASSERT_EQ(found.systems.size(), 2U);
    const std::size_t candidate = found.systems[0].conditions.system == "new" ? 0 : 1;
    const Contrast systems = found.contrast(candidate, 1 - candidate, Question::kThroughput);
    // `bench` divides the two rates that it prints, which have three digits, and widens the
    // interval by that rounding.
    EXPECT_NEAR(systems.change.value() / *builds.change, 1, 0.01);
    if (is_different(systems.verdict())) {
      EXPECT_EQ(systems.verdict(), builds.verdict());
      ++ordered;
    }
    EXPECT_LE(systems.interval.value().low, builds.interval.value().low + 1e-9);
    EXPECT_GE(systems.interval->high, builds.interval->high - 1e-9);
  }
  EXPECT_GT(ordered, 25);
}

TEST(Agreement, TheFailedShareDoesNotDependOnTheColumnsThatStateIt) {
  for (unsigned seed = 0; seed < 60; ++seed) {
    const SweepRow whole = RandomTable{.seed = seed, .is_closed = false}.rows().back();
    for (const unsigned lacks :
         std::array<unsigned, 4>{kOk, kScheduled, kOk | kScheduled, kErrors}) {
      const SweepRow row =
          RandomTable{.seed = seed, .is_closed = false, .lacks = lacks}.rows().back();
      const Point point = points_of({&row}).at(0);
      EXPECT_NEAR(failed_share(row).value(), failed_share(whole).value(), 1e-12)
          << seed << " " << lacks;
      EXPECT_NEAR(point.dropped_share + point.failed_share, *failed_share(whole), 1e-12)
          << seed << " " << lacks;
    }
  }
}

}  // namespace
}  // namespace raftperf::analysis
