// SPDX-License-Identifier: Apache-2.0
#include "analysis/findings.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "analysis/rows_for_test.h"

namespace raftperf::analysis {
namespace {

using Rates = std::vector<double>;

SweepRow failing(double rate) {
  SweepRow row = comfortable(rate);
  row.p99_ns = 10 * *row.p50_ns;
  return row;
}

Series only_series(const std::vector<SweepRow>& rows) {
  const Findings findings = analyze(rows);
  EXPECT_EQ(findings.series.size(), 1U);
  return findings.series.at(0);
}

TEST(Findings, OneFailingRateBetweenTwoThatPassIsNoiseAndNamed) {  // C89
  const Series series =
      only_series({comfortable(1000), comfortable(2000), failing(3000), comfortable(4000),
                   comfortable(5000), failing(6000), failing(7000)});
  EXPECT_EQ(series.zone.rate_per_s, 5000);
  EXPECT_EQ(series.zone.noise_per_s, Rates{3000});
  EXPECT_EQ(series.zone.first_failing_per_s, 6000);
}

TEST(Findings, FirstAndLastRateAreNeverNoise) {
  EXPECT_EQ(only_series({failing(1000), comfortable(2000)}).zone.rate_per_s, std::nullopt);
  const Series series = only_series({comfortable(1000), failing(2000)});
  EXPECT_EQ(series.zone.rate_per_s, 1000);
  EXPECT_EQ(series.zone.first_failing_per_s, 2000);
}

TEST(Findings, WithRepeatsTheMediansDecide) {
  std::vector<SweepRow> rows{comfortable(1000), comfortable(3000)};
  rows.insert(rows.end(), {comfortable(2000), failing(2000), comfortable(2000)});
  EXPECT_EQ(only_series(rows).zone.rate_per_s, 3000);
  EXPECT_EQ(only_series(rows).zone.noise_per_s, Rates{});

  rows.insert(rows.end(), {failing(2000), failing(2000)});
  EXPECT_EQ(only_series(rows).zone.rate_per_s, 1000) << "what repeats is not noise";
  EXPECT_EQ(only_series(rows).at(2000).runs, 5U);
}

TEST(Findings, EachCriterionAloneFailsARate) {  // C87
  const auto criterion = [](SweepRow row) {
    const auto failures = only_series({row}).at(1000).failures(kP99OverP50Max);
    EXPECT_EQ(failures.size(), 1U);
    return failures.at(0).criterion;
  };
  SweepRow row = comfortable(1000);
  row.achieved_per_s = 600;
  EXPECT_EQ(criterion(row), Criterion::kAchieved);
  row = comfortable(1000);
  row.dropped = 30;
  EXPECT_EQ(criterion(row), Criterion::kDropped);
  row = comfortable(1000);
  row.rejected = 20;
  row.unknown = 10;
  EXPECT_EQ(criterion(row), Criterion::kFailed);
  EXPECT_EQ(criterion(failing(1000)), Criterion::kP99OverP50);
}

TEST(Findings, AchievedIsComparedWithWhatWasDue) {
  SweepRow row = comfortable(1000);  // a Poisson schedule whose window holds 2 % less
  row.scheduled = 29'400;
  row.achieved_per_s = 980;
  EXPECT_EQ(only_series({row}).zone.rate_per_s, 1000);
}

TEST(Findings, NoRowsNoSeries) {
  EXPECT_TRUE(analyze({}).series.empty());
  EXPECT_EQ(to_json(analyze({})).dump(), "[]");
}

TEST(Findings, OneRow) {
  const Series series = only_series({comfortable(1000)});
  EXPECT_EQ(series.zone.rate_per_s, 1000);
  EXPECT_EQ(series.zone.first_failing_per_s, std::nullopt);
  EXPECT_FALSE(series.line);
  EXPECT_FALSE(series.idling_gain_ns);
  EXPECT_EQ(series.p50_floor_per_s, 1000);
}

TEST(Findings, AllPassGivesNoKnee) {
  const Series series =
      only_series({comfortable(1000, 500), comfortable(2000, 520), comfortable(3000, 510)});
  EXPECT_EQ(series.zone.rate_per_s, 3000);
  EXPECT_EQ(series.knee.p50_steepest_per_s, std::nullopt);
  EXPECT_EQ(series.drops_climb_from_per_s, std::nullopt);
}

TEST(Findings, AllFailGivesNoZone) {
  const Series series = only_series({failing(1000), failing(2000)});
  EXPECT_EQ(series.zone.rate_per_s, std::nullopt);
  EXPECT_EQ(series.zone.first_failing_per_s, 1000);
  EXPECT_FALSE(series.line);
}

TEST(Findings, LowRateSlowerThanTheMiddleMovesNoKnee) {  // C95
  const std::vector<std::int64_t> p50_us{3000, 1000, 1000, 1100, 1400, 9000};
  std::vector<SweepRow> rows;
  for (std::size_t i = 0; i < p50_us.size(); ++i) {
    rows.push_back(comfortable(1000 * static_cast<double>(i + 1), p50_us[i]));
  }
  rows.back().dropped = 3000;
  const Series series = only_series(rows);
  EXPECT_EQ(series.knee.p50_steepest_per_s, 5000);
  EXPECT_EQ(series.zone.first_failing_per_s, 6000);
  EXPECT_EQ(series.p50_floor_per_s, 2000);
}

/// A rate fails if its p50 is 1,200 or more.
Series curve_of(const std::vector<std::int64_t>& p50_us) {
  std::vector<SweepRow> rows;
  for (const std::int64_t p50 : p50_us) {
    SweepRow& row =
        rows.emplace_back(comfortable(1000 * static_cast<double>(rows.size() + 1), p50));
    row.p99_ns = p50 >= 1200 ? 10 * *row.p50_ns : row.p99_ns;
  }
  return only_series(rows);
}

TEST(Findings, ACurveThatRecoversHasNoKnee) {
  const Series series = curve_of({900, 910, 905, 1250, 1300, 915, 920, 910});
  EXPECT_EQ(series.knee.p50_steepest_per_s, std::nullopt);
  ASSERT_TRUE(series.hump);
  EXPECT_EQ(series.hump->from_per_s, 4000);
  EXPECT_EQ(series.hump->to_per_s, 5000);
  EXPECT_EQ(series.hump->rates_above, 3U);
}

TEST(Findings, TheKneeIsTheRiseThatLastsAndNotASteeperOneBeforeIt) {
  const Series series = curve_of({900, 9000, 9000, 900, 900, 1300, 1400});
  EXPECT_FALSE(series.hump);
  EXPECT_EQ(series.knee.p50_steepest_per_s, 5000);
}

TEST(Findings, AHighMedianWithANarrowTailIsNoRecovery) {
  const Series series =
      only_series({comfortable(1000), failing(2000), failing(3000), comfortable(4000, 50'000)});
  EXPECT_FALSE(series.hump);
  EXPECT_EQ(series.knee.p50_steepest_per_s, 3000);
}

TEST(Findings, ClosedLoopsAloneAreNotCalledLeftOut) {
  SweepRow row = comfortable(1000);
  row.mode = "closed";
  EXPECT_EQ(analyze({row}).notes, std::vector<std::string>());
}

TEST(Findings, RunsInTheScorecardAreNotCalledLeftOut) {
  SweepRow row = comfortable(1000);
  row.load = LoadStatus::kFaulted;
  row.fault = "kill-leader@1s";
  EXPECT_TRUE(analyze({row}).series.empty());
  EXPECT_TRUE(analyze({row}).notes.empty());
  SweepRow throughput = comfortable(1000);
  throughput.mode = "closed";
  EXPECT_TRUE(analyze({throughput, row}).notes.empty());
  row.rig = RigStatus::kInvalid;
  EXPECT_EQ(analyze({row}).notes.size(), 1U);
}

TEST(Findings, RowsThatSayNothingAreLeftOutAndNamed) {
  std::vector<SweepRow> rows(6, failing(2000));
  rows[0].rig = RigStatus::kInvalid;
  rows[0].rig_reasons = conclude::Codes("steal");
  rows[1].mode = "closed";
  rows[2].load = LoadStatus::kFaulted;
  rows[3].p99_ns.reset();
  rows[4].measure_s.reset();
  rows[5].p99_ns = 1;
  rows.push_back(comfortable(1000));
  rows.push_back(rows[0]);
  rows.back().rig_reasons = conclude::Codes("drift steal");
  const Findings findings = analyze(rows);
  EXPECT_EQ(findings.series.at(0).points.size(), 1U);
  EXPECT_EQ(findings.notes, (std::vector<std::string>{
                                "1 row left out: x: a planned fault",
                                "1 row left out: x: closed loop, which offers no rate",
                                "2 rows left out: x: measurement INVALID (p50 changed during the "
                                "run, the hypervisor took CPU time)",
                                "1 row left out: x: no measure_s", "1 row left out: x: no p99_us",
                                "1 row left out: x: p99_us below p50_us"}));
}

TEST(Findings, ARunThatWasOverloadedFailsWithoutPercentiles) {
  SweepRow dead = comfortable(2000);
  dead.achieved_per_s = 0;
  dead.p50_ns.reset();
  dead.p99_ns.reset();
  const Series series = only_series({comfortable(1000), dead, comfortable(3000), dead});
  EXPECT_EQ(series.zone.rate_per_s, 1000);
  EXPECT_EQ(series.at(2000).p50_ns, std::nullopt);
}

TEST(Findings, ConditionsThatDifferMakeSeriesOfTheirOwn) {
  std::vector<SweepRow> rows(4, comfortable(1000));
  rows[1].durability = "fsync";
  rows[2].variant = "max_inflight=400";
  rows[3].system = "y";
  const Findings findings = analyze(rows);
  std::vector<std::string> labels;
  for (const Series& series : findings.series) {
    labels.push_back(series.label);
  }
  EXPECT_EQ(labels, (std::vector<std::string>{"x", "x, fsync", "x, max_inflight=400", "y"}));
}

TEST(Findings, AnotherClusterMakesASeriesOfItsOwn) {
  SweepRow three = comfortable(1000);
  three.nodes = 3;
  three.cluster = "10.0.0.1:7000 10.0.0.2:7000 10.0.0.3:7000";
  SweepRow five = comfortable(1000, 900);
  five.nodes = 5;
  five.cluster = three.cluster + " 10.0.0.4:7000 10.0.0.5:7000";
  SweepRow elsewhere = three;
  elsewhere.cluster = "10.1.0.1:7000 10.1.0.2:7000 10.1.0.3:7000";
  SweepRow newer = five;
  newer.version = "0.16";
  SweepRow debug = five;
  debug.build = "GNU 12.2.0 Debug";
  const Findings sizes = analyze({three, five});
  ASSERT_EQ(sizes.series.size(), 2U);
  EXPECT_EQ(sizes.series[0].label, "x, 3 nodes");
  EXPECT_EQ(sizes.series[1].label, "x, 5 nodes");
  EXPECT_EQ(sizes.series[0].points.front().runs, 1U);
  const Findings all = analyze({three, five, elsewhere, newer, debug});
  ASSERT_EQ(all.series.size(), 5U);
  EXPECT_EQ(all.series[2].label, "x, 3 nodes, at " + elsewhere.cluster);
  EXPECT_EQ(all.series[3].label, "x, 5 nodes, version 0.16");
  EXPECT_EQ(all.series[4].label, "x, 5 nodes, GNU 12.2.0 Debug");
}

TEST(Findings, ARunThatBeganOnABusyClusterIsMarked) {
  std::vector<SweepRow> rows{comfortable(1000), comfortable(2000), comfortable(3000)};
  rows[0].idle_p50_ns = 300'000;
  rows[1].idle_p50_ns = 900'000;  // scatter
  rows[2].idle_p50_ns = 812'000'000;
  const Findings findings = analyze(rows);
  EXPECT_EQ(findings.series.front().began_busy_per_s, std::set<double>{3000});
  ASSERT_EQ(findings.notes.size(), 1U);
  EXPECT_EQ(findings.notes.front(),
            "x: at 3000/s the cluster was still busy with earlier load when the run began");
  EXPECT_TRUE(to_json(findings)[0]["points"][2]["began_busy"]);
}

TEST(Findings, UpAndDownApart) {
  std::vector<SweepRow> rows;
  for (const double rate : {1000.0, 2000.0, 3000.0}) {
    rows.push_back(comfortable(rate));
    rows.back().direction = "up";
    rows.push_back(rate > 2000 ? failing(rate) : comfortable(rate, rate > 1000 ? 900 : 500));
    rows.back().direction = "down";
  }
  const auto hysteresis = only_series(rows).hysteresis;
  ASSERT_TRUE(hysteresis);
  EXPECT_EQ(hysteresis->zone_up_per_s, 3000);
  EXPECT_EQ(hysteresis->zone_down_per_s, 2000);
  EXPECT_EQ(hysteresis->widest_per_s, 2000);
  EXPECT_EQ(hysteresis->p50_up_ns, 500'000);
  EXPECT_EQ(hysteresis->p50_down_ns, 900'000);
}

TEST(Findings, ZonesOfSingleRepeatsGiveARange) {
  std::vector<SweepRow> rows;
  for (const std::uint64_t repeat : {1U, 2U, 3U}) {
    for (const double rate : {1000.0, 2000.0, 3000.0, 4000.0}) {
      rows.push_back(rate > 1000 * static_cast<double>(repeat) ? failing(rate) : comfortable(rate));
      rows.back().repeat = repeat;
    }
  }
  const auto zones = only_series(rows).repeated_zones;
  ASSERT_TRUE(zones);
  EXPECT_EQ(zones->repeats, 3U);
  EXPECT_EQ(zones->lowest_per_s, 1000);
  EXPECT_EQ(zones->highest_per_s, 3000);
  EXPECT_EQ(only_series(rows).zone.rate_per_s, 2000);
}

TEST(SimilarNames, AreNotedInClosedLoopsToo) {
  std::vector<SweepRow> rows(2);
  rows[0].system = "libraft";
  rows[1].system = "LIBRAFT";
  rows[0].mode = rows[1].mode = "closed";
  EXPECT_EQ(analyze(rows).notes.back(),
            "LIBRAFT and libraft count as different systems; use one spelling to merge them");
}

}  // namespace
}  // namespace raftperf::analysis
