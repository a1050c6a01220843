// SPDX-License-Identifier: Apache-2.0
#include "report/run_cost.h"

#include <gtest/gtest.h>

#include "report/printed.h"

namespace raftperf::report {
namespace {

constexpr std::uint64_t kMiB = 1U << 20U;

record::RunRecord two_nodes() {
  record::RunRecord record;
  record.window.measure_s = 20;
  record.cost = {
      {.role = "leader",
       .cpu_us_per_operation = 1480.4,
       .disk_bytes_per_operation = 412'345,
       .network_bytes_per_operation = 1'234'567,
       .packets_per_operation = 0.0612,
       .entries_per_sync = 12.34,
       .sync_mean_us = 23'100,
       .resident_start_bytes = 30 * kMiB,
       .resident_end_bytes = 40 * kMiB},
      {.role = "follower",
       .cpu_us_per_operation = 4.25,
       .disk_bytes_per_operation = 0,
       .unknown = {{"network", "it does not use TCP"}, {"packets", "it does not use TCP"}}}};
  return record;
}

TEST(RunCost, IsARowForEachNodeAndAReasonForEachDash) {
  EXPECT_EQ(printed(run_cost_text(two_nodes(), 7)),
            R"(slow disk   every write waits for the disk: a log sync takes 23.1 ms on node0

cost per op  CPU us  dirtied B  net B  packets  entries/sync  sync ms  mem MiB
leader 0      1,480       412k  1.23M    0.061          12.3     23.1       40
follower 1     4.25          0      -        -             -        -        -
client            7

not known   network, packets of node1: it does not use TCP
)");
}

TEST(RunCost, NamesMemoryGrowthMaintenanceAndEachMembersLatency) {
  record::RunRecord record = two_nodes();
  record.cost[0].resident_end_bytes = 290 * kMiB;
  record.cost[0].response = {.count = 1000, .p50 = 1'000'000, .p99 = 21'000'000, .max = 35'000'000};
  record.cost[1].response = record::MemberLatencyRecord{};
  record.cost[0].disk_bytes_per_operation = 0;  // The node's syncs are slow for another reason.
  record.cost[1].compactions = 2;
  record.cluster.events = {{.at_s = 3.5, .node = 1, .code = "compaction", .length_s = 0.1},
                           {.at_s = 13.5, .node = 1, .code = "compaction", .length_s = 2.01}};
  const std::string text = printed(run_cost_text(record, std::nullopt));
  EXPECT_EQ(text.substr(0, text.find("cost per op")),
            R"(by member   node0: p50 1 ms, p99 21 ms, max 35 ms, 1,000 ok
            node1: no successful response
maintenance node1: 2 compactions, the longest 2.01 s at about 13.5 s
memory      node0 (leader) grew from 30 to 290 MiB in 20 s

)");
}

TEST(RunCost, ALargeClustersFollowersShareARow) {
  record::RunRecord record = two_nodes();
  record.cost.resize(9, {.role = "follower", .cpu_us_per_operation = 4.25});
  const std::string text = printed(run_cost_text(record, std::nullopt));
  EXPECT_NE(text.find("\nfollowers      4.25"), std::string::npos) << text;
  EXPECT_EQ(text.find("follower 1"), std::string::npos);
}

TEST(RunCost, MemoryThatGrewDuringAFaultIsInTheSummary) {
  record::RunRecord record;
  record.window.measure_s = 12;
  record.cost = {
      {.role = "leader", .resident_start_bytes = 32 << 20, .resident_end_bytes = 147 << 20},
      {.role = "follower", .resident_start_bytes = 32 << 20, .resident_end_bytes = 33 << 20}};
  EXPECT_TRUE(memory_during_faults(record).empty());
  record.faults.emplace_back();
  EXPECT_EQ(printed(memory_during_faults(record), Format::kText, Detail::kSummary),
            "memory      node0 (leader) grew from 32 to 147 MiB in 12 s\n");
}

}  // namespace
}  // namespace raftperf::report
