// SPDX-License-Identifier: Apache-2.0
//
// The results of a search, against arithmetic that a spreadsheet can repeat.
#include "analysis/ladder.h"

#include <gtest/gtest.h>

#include <map>

#include "analysis/findings.h"
#include "analysis/rows_for_test.h"
#include "base/files.h"

namespace raftperf::analysis {
namespace {

/// `excesses` has the excess in each pass, by rate.
Capacity of_passes(const std::map<double, std::vector<double>>& excesses) {
  std::vector<SweepRow> rows;
  for (const auto& [rate, at_rate] : excesses) {
    for (std::size_t i = 0; i < at_rate.size(); ++i) {
      SweepRow row = comfortable(rate);
      row.trial = "ladder";
      row.pass = i + 1;
      row.tail_excess = at_rate[i];
      row.p99_ns = at_rate[i] > 1 ? 20'000'000 : 1'000'000;
      store_target(kDefaultTarget, row);
      rows.push_back(row);
    }
  }
  return capacity_of(rows, kDefaultTarget);
}

TEST(MergedRungs, TheEdgeIsWhereTheMeanExcessCrossesOne) {
  // From 0.5 to 4 on a logarithmic scale, 1 is a third of the way.
  const Capacity found = of_passes({{1000, {0, 0, 1.5}}, {8000, {3, 4, 5}}});
  EXPECT_EQ(found.within_target.value().estimate_per_s, 2000);
}

TEST(MergedRungs, ARateThatDidWorseThanAHigherOneIsMergedWithIt) {
  // Together they have 0.5 at 2,000/s.
  const Capacity found = of_passes({{1000, {0, 0, 3}}, {4000, {0, 0, 0}}, {16'000, {4, 4, 4}}});
  EXPECT_EQ(found.within_target.value().estimate_per_s, 4000);
}

TEST(MergedRungs, ConfirmNoRateHoweverCleanTheyAre) {
  const Capacity found = of_passes({{1000, std::vector(20, 0.0)}, {2000, std::vector(20, 9.0)}});
  EXPECT_TRUE(found.within_target && found.lacks_hold);
  EXPECT_FALSE(found.held);
}

TEST(PassSpread, ASharedDriftWidensEachIntervalButNotThatOfTheRatio) {
  const PassSpread a{.estimate = 200, .without = {{1, 180}, {2, 200}, {3, 220}}};
  const PassSpread b{.estimate = 100, .without = {{1, 90}, {2, 100}, {3, 110}}};
  EXPECT_NEAR(a.factor(), std::exp(2.920 * 0.1004 * 2 / std::sqrt(3)), 0.005);
  EXPECT_NEAR(paired_contrast(pseudo_values(b, a), Metric::kAchieved).interval->low, 2, 1e-9);
}

TEST(LatencyTail, MergesSharesAndNotPercentiles) {
  SweepRow quiet = comfortable(1000);
  SweepRow stalled = quiet;
  stalled.p99_ns = 90'000'000;
  stalled.slower_than = record::stored_shares("1000=0.1 50000=0.04 70000=0.02 bad=text");
  const std::vector tails{LatencyTail(quiet), LatencyTail(quiet), LatencyTail(quiet),
                          LatencyTail(stalled)};
  const LatencyBand p99 = merged_latency(tails, 0.01);
  EXPECT_NEAR(p99.estimate_ns, 50e6, 1e5);
  EXPECT_LT(p99.low_ns, 2e6);
  EXPECT_GT(p99.high_ns, 80e6);
}

TEST(StoredSearch, KeepsItsTrialsAndItsHoldsAndGetsAnInterpolatedEdge) {
  const auto rows =
      read_sweep_csv(read_file("tests/releases/67e7a605/bench/sweep.csv").value()).value().rows;
  const Answer stored = answer(rows);
  // The highest hold below every miss, and the range of the estimated limit in that release. etcd
  // missed its lowest rate once.
  const std::map<std::string, std::array<double, 3>> expected{
      {"etcd-raft", {12'100, 12'400, 27'600}},
      {"openraft", {9590, 8510, 21'700}},
      {"etcd", {0, 483, 1010}}};
  ASSERT_EQ(stored.systems.size(), 3U);
  for (const SystemAnswer& system : stored.systems) {
    const auto [confirmed, low, high] = expected.at(system.label);
    EXPECT_EQ(system.capacity->held.value_or(HeldRate()).rate_per_s, confirmed);
    EXPECT_GE(system.rate_per_s, low) << system.label;
    EXPECT_LE(system.rate_per_s, high) << system.label;
    EXPECT_TRUE(system.capacity->recomputed && system.common);
  }
}

}  // namespace
}  // namespace raftperf::analysis
