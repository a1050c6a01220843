// SPDX-License-Identifier: Apache-2.0
#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/stat.h>

#include <algorithm>
#include <future>
#include <iterator>
#include <thread>

#include "host/namespaces.h"
#include "net/socket.h"
#include "tests/e2e/etcd_network_test_base.h"
#include "tests/e2e/namespaces.h"

namespace raftperf::e2e {
namespace {

using Clock = std::chrono::steady_clock;

/// Results that are known from etcd's documentation, or measured without the tool.
class EtcdFaults : public EtcdNetworkTest {
 protected:
  [[nodiscard]] Words etcd(const std::string& durability, const Words& more) const {
    return Words{"run",    "etcd", "--port-base", port(), "--out",        out(),
                 "--rate", "200",  "--warmup",    "0",    "--durability", durability} +
           more;
  }

  record::RunRecord measure(const Words& arguments) {
    std::filesystem::remove_all(out());
    const Ended ended = run(arguments);
    SCOPED_TRACE(ended.out + ended.err);
    return read_record();
  }

  std::uint64_t elections_after_a_follower_returns(const std::string& pre_vote) {
    const auto record = measure(etcd("memory", {"--measure", "11s", "--set", "pre_vote=" + pre_vote,
                                                "--fault", "isolate-follower@0+3s"}));
    EXPECT_TRUE(record.faults.at(0).confirmed);
    EXPECT_EQ(record.faults.at(0).elections, 0U);
    EXPECT_TRUE(record.faults.at(1).catch_up_s);
    return record.faults.at(1).elections;
  }
};

TEST_F(EtcdFaults, AReturningFollowerForcesAnElectionWithoutPreVote) {
  EXPECT_GE(elections_after_a_follower_returns("false"), 1U);
}

TEST_F(EtcdFaults, AReturningFollowerForcesNoElectionWithPreVote) {
  EXPECT_EQ(elections_after_a_follower_returns("true"), 0U);
}

using Times = std::vector<Clock::time_point>;

/// When a write through etcd's HTTP gateway was acknowledged.
std::optional<Clock::time_point> put(const std::string& host) {
  const auto connection = net::connect_to({.host = host, .port = 23790}, 2s);
  if (!connection ||
      write_all(connection->get(),
                "POST /v3/kv/put HTTP/1.0\r\nContent-Length: 14\r\n\r\n{\"key\":\"cA==\"}") != 0) {
    return std::nullopt;
  }
  // Not for long: etcd holds writes during an election, and the tool's would queue behind them.
  pollfd waiting{connection->get(), POLLIN, 0};
  std::string status(12, ' ');
  const bool responded =
      ::poll(&waiting, 1, 500) == 1 && ::read(connection->get(), status.data(), status.size()) > 0;
  return responded && status.ends_with("200") ? std::optional(Clock::now()) : std::nullopt;
}

/// Writes to a node from its own namespace, 50 times a second for 9.5 s, without waiting for
/// responses.
Times acknowledgements(const NodeNotice& node) {
  std::vector<std::future<std::optional<Clock::time_point>>> puts;
  const auto write = [&] {
    const auto start = Clock::now();
    for (auto offset = 0ms; offset < 9500ms; offset += 20ms) {
      std::this_thread::sleep_until(start + offset);
      puts.push_back(std::async(std::launch::async, put, fmt::format("10.232.0.1{}", node.node)));
    }
    return Result<void>();
  };
  const auto network = cluster::NetworkNamespace::open(fmt::format("/proc/{}/ns/net", node.pid));
  EXPECT_TRUE(network && network->run(write).ok());
  Times times;
  for (auto& each : puts) {
    if (const auto time = each.get()) {
      times.push_back(*time);
    }
  }
  return times;
}

/// The longest time in which no node acknowledged a write. One node alone could be cut off before
/// the others, or be slow after the election.
double longest_gap_s(const std::vector<NodeNotice>& nodes) {
  std::vector<std::future<Times>> probes;
  probes.reserve(nodes.size());
  for (const NodeNotice& node : nodes) {
    probes.push_back(std::async(std::launch::async, acknowledgements, node));
  }
  Times times;
  for (auto& probe : probes) {
    std::ranges::copy(probe.get(), std::back_inserter(times));
  }
  std::ranges::sort(times);
  Clock::duration longest{0};
  for (std::size_t i = 1; i < times.size(); ++i) {
    longest = std::max(longest, times[i] - times[i - 1]);
  }
  return std::chrono::duration<double>(longest).count();
}

TEST_F(EtcdFaults, TheOutageOfAnIsolatedLeaderMatchesAnIndependentProbe) {
  ASSERT_TRUE(
      cluster::acquire_namespace_privilege().ok());  // To follow the tool into its namespaces.
  // The requests that the old leader holds fill every slot long before they time out.
  Process tool = start(etcd("memory", {"--measure", "11s", "--max-inflight", "100", "--set",
                                       "election_timeout=2000", "--fault", "isolate-leader@2s"}));
  const std::vector<NodeNotice> nodes = nodes_of(tool, 3);
  ASSERT_TRUE(tool.says(" s at qps=", 60s)) << tool.err();
  const double probed_s = longest_gap_s(nodes);
  tool.wait(kLong);
  const record::FaultRecord fault = read_record().faults.at(0);
  RecordProperty("outages_s", fmt::format("tool {}, probe {}", fault.outage_s, probed_s));
  SCOPED_TRACE(nlohmann::json::parse(read_file(out() / "run.json")).at("cluster").dump());
  EXPECT_GT(probed_s, 1.5);
  EXPECT_NEAR(fault.outage_s, probed_s, std::max(0.1, probed_s / 10));
  EXPECT_GE(fault.elections, 1U);
  EXPECT_GT(fault.failed, 0U);
}

TEST_F(EtcdFaults, AStalledResultFileDoesNotLengthenAnOutage) {
  Process tool = start(
      etcd("memory", {"--measure", "11s", "--timeout", "12s", "--fault", "isolate-leader@2s"}));
  ASSERT_TRUE(eventually([&] { return std::filesystem::exists(out() / "timeline.csv"); }, kLong));
  // The tool opens this file after the first second, and that waits for a reader.
  const auto stalled = out() / "nodes.csv";
  ASSERT_EQ(::mkfifo(stalled.c_str(), 0600), 0);
  (void)tool.says(" s at qps=", 30s);  // The first progress line can be stalled too.
  std::this_thread::sleep_for(9s);
  const FileDescriptor reader(::open(stalled.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  tool.wait(kLong);
  // An election takes 1 to 2 s; the file is stalled until 8 s after the fault.
  const double outage_s = read_record().faults.at(0).outage_s;
  EXPECT_GT(outage_s, 0.5);
  EXPECT_LT(outage_s, 7);
}

}  // namespace
}  // namespace raftperf::e2e
