// SPDX-License-Identifier: Apache-2.0
#include "observe/node_cost.h"

#include <gtest/gtest.h>

namespace raftperf::observe {
namespace {

using namespace std::chrono_literals;
using cluster::TrafficCount;

/// 1,000 operations in 10 s.
class NodeCost : public testing::Test {
 protected:
  NodeCost() {
    node_.readings.metrics.add(
        {.at_s = 0, .syncs = Timed{10, 1}, .entries = 50, .cpu_s = 1, .resident_bytes = 7});
    node_.readings.metrics.add(
        {.at_s = 10, .syncs = Timed{260, 6}, .entries = 1050, .cpu_s = 3, .resident_bytes = 8});
    node_.readings.traffic_at_start = start_;
    node_.readings.traffic_at_end = end_;
  }

  [[nodiscard]] record::NodeCostRecord cost(double achieved_per_s = 100) const {
    record::NodeCostRecord found;
    complete_cost(node_, {.measure_s = 10, .achieved_per_s = achieved_per_s}, found);
    return found;
  }

  [[nodiscard]] std::string reason(const std::string& figures, double achieved_per_s = 100) const {
    for (const record::UnknownCostRecord& unknown : cost(achieved_per_s).unknown) {
      if (unknown.figures == figures) {
        return unknown.reason;
      }
    }
    return "";
  }

  cluster::NodeTraffic start_{.at = 1s, .tcp = TrafficCount{50'000, 10}, .listening = {9100}};
  cluster::NodeTraffic end_{.at = 10s, .tcp = TrafficCount{140'000, 1810}, .listening = {9100}};
  NodeEvidence node_{
      .supervised = true,
      .usage_at_start =
          cluster::NodeUsage{.at = 1s, .process = 5, .counts_disk = true, .resident = 100},
      .usage_at_end = cluster::NodeUsage{.at = 11s,
                                         .disk_written = 4'096'000,
                                         .process = 5,
                                         .counts_disk = true,
                                         .resident = 300},
      .client_port = 9100};
};

TEST_F(NodeCost, HasTheDiskReadsOfTheWindowIfTheSupervisorTellsThem) {
  EXPECT_EQ(cost().disk_read_bytes, std::nullopt);
  node_.usage_at_start->disk_read = 1000;
  node_.usage_at_end->disk_read = 9000;
  node_.usage_at_end = cluster::parse_usage(to_text(*node_.usage_at_end));
  EXPECT_EQ(cost().disk_read_bytes, 8000U);
}

TEST_F(NodeCost, IsEachCounterByTheOperationsOfItsTime) {
  const record::NodeCostRecord found = cost();
  EXPECT_EQ(found.disk_bytes_per_operation, 4096);
  EXPECT_EQ(found.network_bytes_per_operation, 100);
  EXPECT_EQ(found.packets_per_operation, 2);
  EXPECT_EQ(found.entries_per_sync, 4);
  EXPECT_EQ(found.sync_mean_us, 20'000);
  EXPECT_EQ(found.resident_growth_bytes(), 200);
  EXPECT_EQ(found.compactions, std::nullopt);
}

TEST_F(NodeCost, WithoutASupervisorIsWhatTheServerPublishes) {
  node_.supervised = false;
  EXPECT_EQ(cost().cpu_us_per_operation, 2000);
  EXPECT_EQ(cost().resident_end_bytes, 8U);
  EXPECT_EQ(reason("disk"), "raftperf did not start the node");
  EXPECT_EQ(reason("network"), "the node does not publish it");
  node_.readings = {.scrape_error = "/metrics returned HTTP 404"};
  EXPECT_EQ(reason("sync"), "its metrics could not be read: /metrics returned HTTP 404");
}

TEST_F(NodeCost, IsUnknownAcrossARestart) {
  node_.usage_at_end = cluster::NodeUsage{.at = 11s, .disk_written = 4096, .process = 6};
  EXPECT_EQ(cost().unknown.size(), 6U);
  EXPECT_EQ(reason("disk"), "the node was down or restarted");
}

TEST_F(NodeCost, TrafficThatTcpCountersMissIsTheDevicesOrUnknown) {
  end_.closed_bytes = 40'000;
  node_.readings.traffic_at_end = end_;
  EXPECT_EQ(reason("network"), "its connections closed in the window");
  node_.client_port = 24'000;
  EXPECT_EQ(reason("packets"), "it does not use TCP, and shares its network device");
  start_.devices = TrafficCount{0, 0};
  end_.devices = TrafficCount{270'000, 900};
  node_.readings.traffic_at_start = start_;
  node_.readings.traffic_at_end = end_;
  EXPECT_EQ(cost().network_bytes_per_operation, 300);
}

TEST_F(NodeCost, WithoutAnOperationIsUnknownAndNotZero) {
  EXPECT_EQ(cost(0).disk_bytes_per_operation, std::nullopt);
  EXPECT_EQ(reason("network", 0), "no operation succeeded");
}

}  // namespace
}  // namespace raftperf::observe
