// SPDX-License-Identifier: Apache-2.0
#include "report/group_sections.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "analysis/value_comparison.h"
#include "report/report.h"

namespace raftperf::report {
namespace {

using analysis::SweepRow;

constexpr double kMiB = 0x1p20;

SweepRow row_of(std::uint64_t groups, double p99_ms, std::uint64_t active = 1) {
  SweepRow row{{.system = "x",
                .variant = fmt::format("groups={} active_groups={}", groups, active),
                .knobs = fmt::format("heap={}", groups)}};
  const auto count = static_cast<double>(groups);
  row.repeat = 1;
  row.offered_per_s = row.achieved_per_s = 200;
  row.scheduled = row.ok = 2000;
  row.dropped = 0;
  row.p50_ns = 1'000'000;
  row.p99_ns = std::llround(p99_ms * 1e6);
  row.groups = groups;
  row.active_groups = active;
  row.groups_room = 100'000;
  row.groups_scarcest = "memory";
  row.node_memory_bytes = (30 + count / 2) * kMiB;
  row.node_cores = 0.1 + count / 10'000;
  row.node_threads = 12;
  row.node_descriptors = 20 + count;
  row.node_packets_per_s = 900 + 27 * count;
  row.node_machine_busy_share = 0.5;
  return row;
}

std::vector<SweepRow> four_counts() {
  return {row_of(100, 2), row_of(200, 3), row_of(400, 8), row_of(800, 30)};
}

analysis::GroupCurve curve_of(const std::vector<SweepRow>& rows) {
  return analysis::group_curves(rows, analysis::kDefaultTarget).at(0);
}

std::string summary_of(const std::vector<SweepRow>& rows) {
  return printed(make_summary(rows, analysis::answer(rows)));
}

TEST(GroupCurve, EveryFormOfTheReportSaysHowManyFit) {
  const Inputs inputs{.runs = {}, .rows = four_counts(), .left_out = {}};
  const Document page = make_report(inputs, analysis::kDefaultTarget);
  for (const Document& document : {make_summary(inputs.rows, analysis::answer(inputs.rows)),
                                   make_analysis(Subject(inputs)), page}) {
    EXPECT_EQ(document.standfirst, "With p99 up to 10 ms at 200/s, x fits 400 groups (not 800).");
  }
  EXPECT_EQ(std::get<Figures>(page.sections.at(0).blocks.at(0).content).size(), 3U);
}

TEST(GroupCurve, TheSlopesAreThoseOfThePlantedCosts) {
  const auto slopes = curve_of(four_counts()).slopes;
  constexpr std::array kPlanted{kMiB / 2, 1e-4, 0.0, 1.0, 27.0};
  for (std::size_t i = 0; i < kPlanted.size(); ++i) {
    EXPECT_NEAR(slopes.at(i).value().mean, kPlanted.at(i), 1e-6) << i;
  }
  EXPECT_FALSE(curve_of({row_of(100, 2), row_of(200, 3)}).slopes[0]);
}

TEST(GroupCurve, TheConfidenceIntervalIsStudents) {
  std::vector rows{row_of(1000, 2), row_of(2000, 2), row_of(3000, 2)};
  rows[1].node_cores = 0.33;  // The residuals are -0.01, 0.02 and -0.01.
  const auto slope = curve_of(rows).slopes[1].value();
  EXPECT_NEAR(slope.high - slope.mean, 12.706 * std::sqrt(0.0006 / 2e6), 1e-6);
}

TEST(GroupCurve, ARunWithoutFreeCoresCountsForMemoryButNotForPackets) {
  auto rows = four_counts();
  rows.back().node_machine_busy_share = 0.99;
  rows.back().node_packets_per_s = 1000;
  rows.back().node_memory_bytes = 1000 * kMiB;
  EXPECT_NEAR(curve_of(rows).slopes[4].value().mean, 27, 1e-6);
  EXPECT_GT(curve_of(rows).slopes[0].value().mean, kMiB);
}

TEST(GroupCurve, EndsAfterAMissAFailureOrBeforeTheRoomRunsOut) {
  EXPECT_TRUE(curve_of(four_counts()).ends_before(1600));
  EXPECT_FALSE(curve_of(four_counts()).ends_before(800));
  EXPECT_FALSE(curve_of({row_of(100, 30)}).ends_before(200)) << "the slopes need more counts";
  std::vector rows{row_of(100, 2), row_of(200, 2)};
  rows.back().groups_room = 399;
  EXPECT_TRUE(curve_of(rows).ends_before(400));
  EXPECT_NE(summary_of(rows).find("x fits 200 groups (twice as many"), std::string::npos);
  rows.back().groups_room = 400;
  EXPECT_FALSE(curve_of(rows).ends_before(400));
  rows.back().findings.add("groups_leaderless");
  EXPECT_TRUE(curve_of(rows).ends_before(400));
  EXPECT_TRUE(summary_of(rows).starts_with("x FAILED"));
}

TEST(GroupCurve, CountsAreNeverRankedAsValuesOfASetting) {
  std::vector<SweepRow> rows;
  for (std::uint64_t repeat = 1; repeat <= 3; ++repeat) {
    for (const std::uint64_t active : {1U, 16U}) {
      SweepRow& row = rows.emplace_back(row_of(16, 5, active));
      row.repeat = repeat;
      row.mode = "closed";
      row.outstanding = 1000;
      row.offered_per_s.reset();
      row.achieved_per_s = active == 1 ? 100'000 : 50'000;
    }
  }
  EXPECT_TRUE(analysis::compare_values(rows).empty());
  EXPECT_EQ(make_summary(rows, analysis::answer(rows)).standfirst,
            "With one node leading all active groups, x had 100,000/s with 1 and 50,000/s with 16 "
            "active groups.");
}

TEST(MassFailoverTable, ATimeThatMostRunsNeverReachedIsNotReplacedByTheOthers) {
  std::vector rows(3, row_of(200, 5));
  for (SweepRow& row : rows) {
    row.fault = "kill-leader@2s";
    row.failover_groups = 67;
    row.failover_kept_leader = 0;
    row.failover_half_s = 1.5;
  }
  rows[0].failover_all_s = 2;
  rows[1].groups_without_leader = 3;
  const std::vector<Cell> cells = std::get<Table>(failover_blocks(rows).at(0).content).rows.at(1);
  EXPECT_EQ(cells.at(3).text, "1.50");
  EXPECT_EQ(cells.at(5).text, "never");
  EXPECT_EQ(cells.at(7).text, "3");
}

}  // namespace
}  // namespace raftperf::report
