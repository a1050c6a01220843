// SPDX-License-Identifier: Apache-2.0
#include <fstream>
#include <regex>

#include "tests/e2e/server_test_base.h"

namespace raftperf::e2e {
namespace {

/// A newcomer's path: the system definition in docs/ADDING_A_SYSTEM.md, in a directory of their
/// own.
class Consul : public ServerTest {
 protected:
  void SetUp() override {
    if (!use_test_servers("consul")) {
      GTEST_SKIP() << "needs conda-forge's consul in $RAFTPERF_TEST_SERVERS/bin";
    }
    std::filesystem::create_directories(here());
    describe("", "");
  }

  /// Writes the documented consul.toml with one part replaced.
  void describe(const std::string& part, const std::string& replacement) {
    std::string text = documented("docs/ADDING_A_SYSTEM.md", "protocol = \"http\"");
    std::ofstream(here() / "consul.toml")
        << text.replace(text.find(part), part.size(), replacement);
  }

  void start_servers(int count, const std::string& flags = "") {
    std::string gossip;
    for (int i = 0; i < count; ++i) {
      gossip += (i == 0 ? "" : ",") + address(kGossip + i);
      nodes += (i == 0 ? "http://" : ",http://") + address(i);
    }
    for (int i = 0; i < count; ++i) {
      const int http = ports().base() + i;
      started_servers.push_back(spawn(
          fmt::format("exec '{0}' consul 0 {1} -node=n{2} -data-dir=n{2} -bind=127.0.0.1 "
                      "-http-port={2} -server-port={3} -serf-lan-port={4} raft_multiplier=1 {5}",
                      std::filesystem::absolute("systems/consul/start").string(), gossip, http,
                      http + PortBlock::kPeersOffset, http + kGossip, flags)));
    }
    for (int i = 0; i < count; ++i) {
      ASSERT_TRUE(eventually([&] { return succeeds(consul("kv put raftperf/mine 1", i)); }, kLong));
    }
  }

  [[nodiscard]] std::string consul(const std::string& command, int node = 0) const {
    return fmt::format("CONSUL_HTTP_TOKEN=test-s3cr3t CONSUL_HTTP_ADDR={} consul {}", address(node),
                       command);
  }
  [[nodiscard]] Words mine() const { return {"./consul.toml", "--nodes", nodes}; }
  void expect_only_my_key() { EXPECT_EQ(shell(consul("kv get -recurse")), "raftperf/mine:1\n"); }

  static constexpr int kGossip = 150;
  const Words reads{"--reads", "80%", "--keys", "20"};
  std::string nodes;
};

TEST_F(Consul, AShortDescriptionReadsWritesAndCleansUp) {
  start_servers(1);
  const auto record = expect_measured(mine() + reads + Words{"--key-size", "40"});
  EXPECT_EQ(record.system, "consul");
  EXPECT_EQ(record.cluster.leader_at_start, 0);
  EXPECT_EQ(record.counts.misses, 0U);
  describe("[leader]", "[leader]\nfind = 'none'");
  EXPECT_FALSE(expect_measured(mine()).cluster.leader_at_start);
  describe("", "nodes = '" + nodes + "'\n");
  expect_measured({"consul.toml"});
  expect_only_my_key();
}

TEST_F(Consul, TheLeaderOfADevelopmentAgentIsFound) {
  start_servers(1, "-dev -grpc-port=-1");
  EXPECT_EQ(expect_measured(mine()).cluster.leader_at_start, 0);
  EXPECT_EQ(expect_measured({"consul", "--nodes", nodes}).cluster.leader_at_start, 0);
}

TEST_F(Consul, ALeaderPatternThatNeverMatchesIsNamed) {
  start_servers(1);
  describe("?pretty", "");
  const Ended ended = measure(mine());
  EXPECT_EQ(ended.status, 3);
  EXPECT_TRUE(has(ended.err, "does not match is_leader")) << ended.err;
}

TEST_F(Consul, IsComparedWithAShippedSystem) {
  start_servers(1);
  const Ended ended =
      start({"bench", "./consul.toml", "sim", "--nodes", nodes, "--warmup", "0", "--measure",
             "150ms", "--precision", "50", "--threads", "10", "--within", "25s", "--out", out()})
          .wait(3 * kLong);  // It begins with the selftest.
  const std::string table = read_file(out() / "sweep.csv");
  EXPECT_TRUE(has(table, "\nconsul,") && has(table, "\nsim,")) << ended.out << ended.err << table;
}

TEST_F(Consul, MistakesInRequestsStopTheRun) {
  start_servers(1);
  expect_refused(mine() + Words{"--value-size", "600KiB"}, "HTTP 413", "--value-size");
  describe("{key}\"", "{key}?cas=1\"");
  expect_refused(mine(), "HTTP 200: false", "preflight write");
  describe("{key}?raw", "typo{key}?raw");
  expect_refused(mine() + reads, "key not found", "preflight read");
  describe("read_ok = 200", "");
  expect_refused(mine() + reads, "HTTP 200: ", "read_ok");
  expect_only_my_key();
}

TEST_F(Consul, ATokenReachesLoadStatusAndCleanUp) {
  start_servers(
      1, R"('-hcl=primary_datacenter = "dc1"' '-hcl=acl { enabled = true, default_policy = "deny",
                      tokens { master = "test-s3cr3t" } }')");
  expect_refused(mine(), "HTTP 403: Permission denied", "headers_file");
  std::ofstream(here() / "token") << "X-Consul-Token: test-s3cr3t\n";
  expect_measured(mine() + Words{"--set", "headers_file=token"});
  EXPECT_FALSE(succeeds("grep -r s3cr3t " + out().string()));
  expect_only_my_key();
}

TEST_F(Consul, ItsConnectionLimitIsRespectedOrNamed) {
  start_servers(1);
  const Words open = Words{"run"} + mine() +
                     Words{"--rate", "100", "--warmup", "0", "--measure", "300ms", "--out", out()};
  const Ended refused = run(open + Words{"--max-inflight", "400"});
  EXPECT_EQ(refused.status, 3);
  EXPECT_TRUE(std::regex_search(
      refused.err, std::regex("only (19.|200) of 400 connections; use --max-inflight")))
      << refused.err;
  const Ended adapted = run(open);
  EXPECT_TRUE(has(adapted.err, "continuing with --max-inflight")) << adapted.err;
  EXPECT_EQ(read_record().books.ok, 30U) << adapted.out;
  EXPECT_LE(read_record().client.connections_asked, 150U);
}

TEST_F(Consul, AnOutageIsNotBlamedOnTheRate) {
  start_servers(3);
  Process tool = start(Words{"run"} + mine() +
                       Words{"--rate", "200", "--max-inflight", "10", "--warmup", "0", "--measure",
                             "80s", "--out", out()});
  const auto seconds = [&] { return std::ranges::count(read_file(out() / "timeline.csv"), '\n'); };
  ASSERT_TRUE(eventually([&] { return seconds() > 1; }, kLong)) << tool.err();
  int leader = 0;
  ASSERT_TRUE(eventually(
      [&] {
        leader = (leader + 1) % 3;
        return has(shell(consul("info", leader)), "state = Leader");
      },
      kLong));
  started_servers.at(static_cast<std::size_t>(leader)).send_signal(SIGKILL);
  ASSERT_TRUE(
      eventually([&] { return succeeds(consul("kv put other 1", (leader + 1) % 3)); }, kLong));
  const auto recovered = seconds();
  // The status pages are read once a second, so the loss itself may be noticed that much later.
  ASSERT_TRUE(eventually([&] { return seconds() > recovered + 2; }, kLong));
  tool.send_signal(SIGINT);
  const Ended ended = tool.wait(kLong);
  const auto record = read_record();
  EXPECT_GE(record.cluster.leader_changes, 1U);
  ASSERT_FALSE(record.load.reasons.empty()) << ended.out;
  for (const auto& reason : record.load.reasons) {
    EXPECT_TRUE(has(reason.remedy, "outage")) << ended.out;
  }
}

TEST_F(Consul, TheShippedDescriptionRecordsTheVersion) {
  const auto record = expect_measured({"consul", "--port-base", port(), "--cluster-size", "1"});
  EXPECT_TRUE(has(shell("consul version"), "Consul v" + record.cluster.version));
}

TEST_F(Consul, TheLoadWaitsForAnElectionThatItCannotSee) {
  shell(fmt::format("cp -r '{}' blind; sed -i '/^.leader/a find = \"none\"' blind/system.toml",
                    std::filesystem::absolute("systems/consul").string()));
  expect_measured({"./blind", "--port-base", port(), "--cluster-size", "1"});
}

using ConsulStart = ServerTest;

TEST_F(ConsulStart, ClosesTheGrpcTlsPortOfVersionsThatHaveIt) {
  std::ofstream(here() / "agent")
      << "#!/bin/sh\nif [ $1 = version ]; then echo \"Consul v$V\"; else echo \"$@\"; fi\n";
  std::filesystem::permissions(here() / "agent", std::filesystem::perms::owner_all);
  const auto closes = [&](const std::string& version) {
    return has(shell(fmt::format("V={} '{}' ./agent 0 127.0.0.1:1", version,
                                 std::filesystem::absolute("systems/consul/start").string())),
               "grpc_tls = -1");
  };
  for (const char* version : {"1.7.3", "1.10.0", "1.13.9"}) {
    EXPECT_FALSE(closes(version)) << version;
  }
  for (const char* version : {"1.14.0", "1.21.4+ent", "2.0.0"}) {
    EXPECT_TRUE(closes(version)) << version;
  }
}

TEST_F(Consul, AKeyForEachWriteShowsLossesAndContentsButNoOrder) {
  start_servers(3);
  const auto record = expect_measured({"consul", "--nodes", nodes, "--check", "writes"});
  EXPECT_EQ(record.safety.status, SafetyStatus::kOk);
  EXPECT_TRUE(has(record.safety.detail, "writes are on 3 nodes; ")) << record.safety.detail;
  EXPECT_TRUE(record.safety.detail.ends_with("read back from 3 nodes as they were sent"));
  expect_only_my_key();
  EXPECT_EQ(measure(mine() + Words{"--check", "writes"}).status, 2) << "it has no list_path";
}

}  // namespace
}  // namespace raftperf::e2e
