// SPDX-License-Identifier: Apache-2.0
//
// Comparisons whose values did different work, or had different shares of the machine.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "report/value_text.h"

namespace raftperf::report {
namespace {

/// Three repeats of a closed loop with each of two values, of which the second is ten times slower.
std::vector<analysis::SweepRow> two_values(
    const std::function<void(analysis::SweepRow&, bool)>& set_value) {
  std::vector<analysis::SweepRow> rows;
  for (std::uint64_t run = 0; run < 6; ++run) {
    const bool is_second = run % 2 == 1;
    analysis::SweepRow& row = rows.emplace_back(analysis::SweepRow{{.system = "x"}});
    row.mode = "closed";
    row.outstanding = 10;
    row.repeat = run / 2 + 1;
    row.start_utc = fmt::format("2026-01-01T00:00:{:02}Z", run);
    row.achieved_per_s = is_second ? 900 : 9000;
    row.p50_ns = row.p99_ns = 1'000'000;
    row.placement = record::kAllBesideClient;
    set_value(row, is_second);
  }
  return rows;
}

std::string text_of(const std::vector<analysis::SweepRow>& rows) {
  return values_sentence(compare_values(rows)) +
         printed(values_section(compare_values(rows), analysis::answer(rows)).blocks,
                 Format::kMarkdown);
}

TEST(ValueContext, PayloadsGetBytesPerSecondAndNoWinner) {
  const std::string text = text_of(two_values([](auto& row, bool is_second) {
    row.variant = is_second ? "value_size=65536" : "value_size=4096";
  }));
  EXPECT_NE(text.find("not ranked; it stored up to 58.98 MB/s"), std::string::npos) << text;
  EXPECT_NE(text.find("MB/s |"), std::string::npos) << text;
  EXPECT_EQ(text.find("better"), std::string::npos) << text;
  EXPECT_EQ(text.find("worse"), std::string::npos) << text;
}

TEST(ValueContext, ClusterSizesOnSharedCoresGetACaveatAndTheLeadersCost) {
  auto rows = two_values([](auto& row, bool is_second) {
    row.nodes = is_second ? 9 : 3;
    row.leader_cpu_us = is_second ? 7.9 : 5.6;
  });
  EXPECT_NE(text_of(rows).find("shared this machine"), std::string::npos) << text_of(rows);
  EXPECT_NE(text_of(rows).find("| 7.9"), std::string::npos) << text_of(rows);
  for (analysis::SweepRow& row : rows) {
    row.placement = "on other machines than the client";
  }
  EXPECT_EQ(text_of(rows).find("shared this machine"), std::string::npos);
}

}  // namespace
}  // namespace raftperf::report
