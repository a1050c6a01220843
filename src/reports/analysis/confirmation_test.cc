// SPDX-License-Identifier: Apache-2.0
#include "analysis/confirmation.h"

#include <gtest/gtest.h>

#include "analysis/findings.h"
#include "analysis/rows_for_test.h"
#include "base/files.h"

namespace raftperf::analysis {
namespace {

SweepRow long_run(double rate, bool meets_target, double seconds = 20) {
  SweepRow row = comfortable(rate, meets_target ? 500 : 50'000);
  row.trial = "confirmation";
  row.measure_s = seconds;
  return row;
}

std::optional<HeldRate> held_by(const std::vector<SweepRow>& rows) {
  return held_rate(confirmation_runs(rows, kDefaultTarget));
}

TEST(Confirmation, NeedsOneRunOfTwentySecondsBelowEveryMiss) {
  EXPECT_EQ(held_by({long_run(2000, false), long_run(1410, true)}).value().rate_per_s, 1410);
  EXPECT_FALSE(held_by({long_run(1410, true, 19)}));
  EXPECT_FALSE(held_by({long_run(1410, false), long_run(1410, true)}));
  EXPECT_FALSE(held_by({long_run(1410, false), long_run(2000, true)}));
}

TEST(Confirmation, ADisturbedMissCounts) {
  SweepRow disturbed = long_run(1410, false);
  disturbed.rig = RigStatus::kSuspect;
  disturbed.rig_reasons = conclude::Codes("steal");
  EXPECT_FALSE(held_by({disturbed, long_run(1410, true)}));
}

TEST(Confirmation, OnlyWritesLeadToASnapshot) {
  SweepRow row = long_run(5000, true);
  EXPECT_FALSE(held_by({row}).value().spans_snapshot.has_value());
  row.snapshot_entries = 100'000;
  EXPECT_EQ(held_by({row}).value().spans_snapshot, true);
  row.scheduled = 100'000;
  row.reads_scheduled = 75'000;
  EXPECT_EQ(snapshot_cycle_s(row, 5000), 80);
  EXPECT_EQ(held_by({row}).value().spans_snapshot, false);
}

TEST(Confirmation, ASearchThatOnlyPredictedItsRateKeepsItsRange) {
  const auto table = read_sweep_csv(read_file("tests/releases/a1a605fe/search/sweep.csv").value());
  const Capacity capacity = answer(table.value().rows).systems.at(0).capacity.value();
  EXPECT_TRUE(capacity.within_target && capacity.throughput);
  EXPECT_FALSE(capacity.held);
}

}  // namespace
}  // namespace raftperf::analysis
