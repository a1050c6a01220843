// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/report/kubernetes_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "kubernetes/record/sizing.h"
#include "kubernetes/report/run_blocks.h"

namespace raftperf::report {
namespace {

TEST(KubernetesText, AnswersInNodes) {
  analysis::SystemAnswer etcd;
  etcd.label = "etcd";
  etcd.per_node_per_s = 0.2;
  etcd.rate_per_s = 381;
  EXPECT_EQ(node_sentences(etcd), "etcd sustains the load of 1,900 Kubernetes nodes or more.");

  etcd.limit = analysis::SystemAnswer::Limit::kSystem;
  etcd.missed_per_s = 480;
  etcd.missed = {{analysis::Criterion::kP99OfPart, 1.5e9, 1e9, "watch"}};
  etcd.watch_stalled = "compaction";
  etcd.capacity.emplace().held = {.rate_per_s = 300};
  etcd.capacity->within_target = {.estimate_per_s = 381, .low_per_s = 320, .high_per_s = 440};
  EXPECT_EQ(node_sentences(etcd),
            "etcd sustains the load of 1,500 Kubernetes nodes (the limit is 1,600 to 2,200). At "
            "2,400 nodes, watch p99 is 1.5 s; watch events stall while a compaction runs.");

  etcd.rate_per_s.reset();
  etcd.capacity.reset();
  EXPECT_TRUE(
      node_sentences(etcd).starts_with("etcd does not sustain the load of 2,400 Kubernetes"));
}

TEST(KubernetesText, ClaimsNoMoreNodesThanWereTried) {
  analysis::SystemAnswer etcd;
  etcd.label = "etcd";
  etcd.per_node_per_s = 0.2;
  etcd.rate_per_s = 210;
  EXPECT_EQ(node_sentences(etcd), "etcd sustains the load of 1,000 Kubernetes nodes or more.");
  EXPECT_EQ(load_text(etcd, 210, Rounding::kUp), "1,100 nodes");
  EXPECT_EQ(load_text(etcd, 6), "30 nodes");
}

std::string text_of(const Blocks& blocks) {
  std::string text;
  for (const Block& block : blocks) {
    const auto& line = std::get<Field>(block.content);
    text += fmt::format("{}: {}\n", line.label, fmt::join(line.parts, "; "));
  }
  return text;
}

TEST(KubernetesText, SizesAMachineByItsWorstMember) {
  record::RunRecord record;
  record.window.achieved_per_s = 100;
  record.cost.resize(2);
  record.cost[0].cpu_us_per_operation = 1300;
  record.cost[0].disk_bytes_per_operation = 31'457.28;
  record.cost[0].sync_p99_us = 2000;
  record.cost[0].commit_p99_us = 20'000;
  record.cost[0].database_bytes = 1536U << 20U;
  record.cost[0].quota_bytes = std::uint64_t{8} << 30U;
  record.cost[1].cpu_us_per_operation = 700;
  record.cost[1].sync_p99_us = 17'000;
  record.cost[1].resident_peak_bytes = 221U << 20U;
  analysis::SweepRow row;
  row.kubernetes_nodes = 500;
  take_sizing(record, row);
  EXPECT_EQ(text_of(sizing_blocks(row)),
            "per member: 0.13 cores; 221 MiB of memory at the peak; 3.00 MiB/s of disk writes\n"
            "database: 1.5 GiB; 19 % of its quota of 8 GiB; 75 % of etcd's default\n"
            "disk p99: log syncs 17 ms (ABOVE etcd's limit of 10 ms); commits 20 ms (within etcd's "
            "limit of 25 ms)\n");
  for (const char* unsynced : {"memory", "page-cache"}) {
    row.durability = unsynced;
    EXPECT_TRUE(text_of(sizing_blocks(row))
                    .ends_with("disk p99: not measured: nothing was synced to a disk\n"));
  }
}

TEST(KubernetesText, ADatabaseThatIsReadBackFromDiskIsTheMachinesDoing) {
  record::RunRecord record;
  record.cost.resize(2);
  record.cost[0].disk_read_bytes = 500U << 20U;  // This server has no database.
  record.cost[1].database_bytes = 1000U << 20U;
  record.cost[1].disk_read_bytes = 19U << 20U;
  EXPECT_FALSE(analysis::find_eviction(record));
  record.cost[1].disk_read_bytes = 72U << 20U;
  EXPECT_EQ(analysis::find_eviction(record).value().measured, 72);
}

TEST(KubernetesText, SaysWhatTheRunDid) {
  record::RunRecord record;
  record.workload.emplace().kubernetes = {100, 0.2, "30 pods"};
  record.cluster.events.push_back({.at_s = 3,
                                   .node = std::nullopt,
                                   .code = std::string(record::kCompactionFailed),
                                   .detail = "no leader"});
  EXPECT_EQ(text_of(object_blocks(record) + model_blocks(record)),
            "compaction: 1 failed, the first at 3.0 s: no leader\n"
            "model: 30 pods; 0.2 operations/s per node\n"
            ": this run had no list and no compaction\n");
}

}  // namespace
}  // namespace raftperf::report
