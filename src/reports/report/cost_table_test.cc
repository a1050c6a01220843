// SPDX-License-Identifier: Apache-2.0
//
// Cost in the tables of `bench` and `compare`.
#include "report/cost_table.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "analysis/rows_for_test.h"
#include "report/answer.h"
#include "report/terminal.h"

namespace raftperf::report {
namespace {

using analysis::SweepRow;

bool has(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

std::vector<SweepRow> repeats(int count, double entries_per_sync, double disk_bytes) {
  std::vector<SweepRow> rows;
  for (int i = 0; i < count; ++i) {
    SweepRow row = analysis::comfortable(1000);
    row.leader_cpu_us = 20 + i;
    row.leader_entries_per_sync = entries_per_sync * (1 + 0.01 * i);
    row.leader_disk_bytes = disk_bytes;
    row.compactions = 0;
    rows.push_back(row);
  }
  return rows;
}

TEST(CostTable, CompareTestsEachCostLikeALatency) {
  const auto found = analysis::compare({.rows = repeats(5, 2, 0)}, {.rows = repeats(5, 8, 4096)});
  ASSERT_TRUE(found) << found.error();
  const record::Json costs = to_json(*found)["points"][0]["costs"];
  EXPECT_EQ(costs.size(), 3U) << "none that is unknown or zero throughout";
  EXPECT_EQ(costs["leader_cpu_us"]["verdict"], "no difference seen");
  EXPECT_EQ(costs["leader_entries_per_sync"]["verdict"], "better");
  EXPECT_NEAR(costs["leader_entries_per_sync"]["change"].get<double>(), 4, 0.01);
  EXPECT_EQ(costs["leader_disk_bytes"]["verdict"], "worse");
  EXPECT_TRUE(costs["leader_disk_bytes"]["change"].is_null()) << "zero has no ratio";
  const std::string text = comparison_text(*found);
  EXPECT_TRUE(has(text, "\nleader, per operation\nCPU us ")) << text;
  EXPECT_TRUE(has(text, "entries/sync  2.04   8.16  4.00   3.88 to 4.12")) << text;
}

TEST(CostTable, TwoRunsDecideNothing) {
  const auto found = analysis::compare({.rows = repeats(2, 2, 0)}, {.rows = repeats(2, 8, 4096)});
  ASSERT_TRUE(found) << found.error();
  ASSERT_EQ(found->costs.size(), 3U);
  for (const analysis::CostEffect& cost : found->costs) {
    EXPECT_EQ(cost.effect.words(), "cannot tell: runs");
  }
}

TEST(CostTable, BenchHasTheMediansAtTheCommonRate) {
  std::vector<SweepRow> rows = repeats(3, 2, 4096);
  for (SweepRow& row : rows) {
    row.trial = "reference";
  }
  for (const double rate : {9000, 11'000, 9700, 10'300}) {
    rows.push_back(analysis::comfortable(rate));
    rows.back().trial = "confirm";
    rows.back().achieved_per_s = std::min(rate, 10'000.0);
  }
  const analysis::Answer answer = analysis::answer(rows);
  const std::string text = answer_text(answer);
  EXPECT_TRUE(has(text, R"(at 1,000/s  dirtied B  net B  packets  entries/sync  sync ms  mem MiB
leader, per operation
x               4,096      -        -          2.02        -        -
)")) << text;
  const record::Json common = to_json(answer)["systems"][0]["at_common_rate"];
  EXPECT_EQ(common["leader_disk_bytes"], 4096);
  EXPECT_TRUE(common["follower_packets"].is_null());
}

}  // namespace
}  // namespace raftperf::report
