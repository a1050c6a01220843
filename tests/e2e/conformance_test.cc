// SPDX-License-Identifier: Apache-2.0
//
// Every shipped system passes the conformance checks, and a server with a fault does not.
#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <regex>

#include "config/system_descriptor.h"
#include "host/volatile_disk.h"
#include "tests/e2e/namespaces.h"
#include "tests/e2e/server_test_base.h"

namespace raftperf::e2e {
namespace {

/// The outcome of each check, by its name.
using CheckOutcomes = std::map<std::string, std::string>;

/// On a starved machine the checks lengthen their runs. scheduling.cmake allows for it.
constexpr auto kConformanceTime = 800s;

class ConformanceTest : public ServerTest {
 protected:
  /// Why the checks that need no root cannot all be decided here; empty if they can.
  static std::string missing_tools() {
    return !can_emulate_network()         ? kNeedsNamespaces
           : !cluster::find_program("go") ? "needs Go"
                                          : "";
  }

  /// How to get the system; empty if it can be started, with the test servers on the path.
  std::string remedy_on_path(const std::string& name) {
    if (name == "consul") {
      use_test_servers(name);
    }
    const Ended listed = run({"systems", "--json"}, {.shell = path_setup});
    for (const auto& system : nlohmann::json::parse(listed.out)) {
      if (system.at("name") == name && system.at("built") == false) {
        return system.at("remedy").get<std::string>();
      }
    }
    return "";
  }

  CheckOutcomes verify(const Words& arguments) {
    // In runs this short, a JVM's optimising compiler would take half of its CPU time.
    const Extras extras{
        .environment = {{"JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"}},
        .shell = path_setup};
    ended = start(Words{"verify"} + arguments + Words{"--json", "--out", out()}, extras)
                .wait(kConformanceTime);
    const auto json = nlohmann::json::parse(ended.out, nullptr, false);
    CheckOutcomes outcomes;
    if (json.is_object()) {
      for (const auto& check : json.at("checks")) {
        outcomes[check.at("name").get<std::string>()] = check.at("outcome").get<std::string>();
        remarks_ += check.at("outcome") == "pass" ? "" : check.dump() + "\n";
      }
    }
    return outcomes;
  }

  [[nodiscard]] std::string output() const { return remarks_ + ended.out + ended.err; }

  Ended ended;

 private:
  std::string remarks_;  ///< First in the output, which a log may cut.
};

std::vector<std::string> consensus_systems() {
  const auto catalogue = cluster::SystemCatalogue::scan(".");
  std::vector<std::string> names;
  if (catalogue) {
    names = catalogue->names;  // Includes systems whose definition has a mistake.
    for (const cluster::SystemDescriptor& system : catalogue->systems) {
      if (system.is_floor) {
        std::erase(names, system.name);
      }
    }
  }
  return names;
}

/// How a library's own text names the member with this id as a voter.
std::string witness_of(const std::string& system, int id) {
  const std::map<std::string, std::string> patterns{
      {"braft", R"("library":"[^"]*:2:0[,"])"},
      {"dragonboat", fmt::format("applied ADD ccid [^\\n]*n0{}", id + 1)},
      {"etcd-raft", fmt::format(R"(switched to configuration voters=\([0-9a-f ]*{:x}\))", id + 1)},
      {"hashicorp-raft", fmt::format(R"(\{{Suffrage:Voter ID:{} )", id)},
      {"raft-rs", fmt::format(R"(voters: \[?[0-9, ]*{})", id + 1)},
      {"ratis", fmt::format(R"(set configuration[^\n]*n{}\|)", id)},
      {"sofajraft", R"("library":"[^"]*:2[,"])"}};
  return patterns.contains(system) ? patterns.at(system) : fmt::format(R"("library":"[^"]*{})", id);
}

class Conformance : public ConformanceTest, public ::testing::WithParamInterface<std::string> {
 protected:
  void SetUp() override {
    if (const std::string remedy = remedy_on_path(GetParam()); !remedy.empty()) {
      GTEST_SKIP() << remedy;
    }
  }

  /// A pass, unless the system definition declares a limitation with another outcome.
  static std::string declared_outcome(const cluster::SystemDescriptor& system,
                                      const std::string& check) {
    const auto found = system.limitations.find(check);
    const std::string outcome = found == system.limitations.end() ? "" : found->second.outcome;
    return outcome == "fails" ? "FAIL" : outcome == "undecided" ? outcome : "pass";
  }

  void expect_declared(Words checks) {
    const auto system = cluster::find_system(".", GetParam());
    ASSERT_TRUE(system) << system.error();
    if (!system->is_library) {
      std::erase(checks, "snapshot-interval");
      std::erase(checks, "handover");
    }
    const auto [lowest, highest] = std::ranges::minmax_element(
        system->ports, {}, [](const auto& port) { return port.second; });
    const PortBlock block(highest->second - lowest->second);
    std::string only;
    CheckOutcomes expected;
    for (const std::string& check : checks) {
      only += (only.empty() ? "" : ",") + check;
      expected[check] = declared_outcome(*system, check);
    }
    // On a starved machine its leader is silent for seconds, and a new one opens its port late.
    const Words patience = GetParam() == "zookeeper"
                               ? Words{"--set", "sync_limit=100,leader_connect_delay=1000"}
                               : Words{};
    const CheckOutcomes outcomes = verify(
        Words{GetParam(), "--only", only, "--port-base", std::to_string(block.base())} + patience);
    EXPECT_EQ(outcomes, expected) << output();
    const bool passes =
        std::ranges::all_of(expected, [](const auto& check) { return check.second == "pass"; });
    EXPECT_EQ(ended.status, passes ? 0 : 1) << output();
  }
};

TEST_P(Conformance, WithoutRoot) {
  if (const std::string missing = missing_tools(); !missing.empty()) {
    GTEST_SKIP() << missing;
  }
  expect_declared({"replicas", "linearizable", "log", "snapshot-interval", "shared-syncs",
                   "round-trip", "overload", "handover"});
}

TEST_P(Conformance, PowerLoss) {
  if (const auto possible = cluster::VolatileDisk::check(); !possible) {
    GTEST_SKIP() << possible.error();
  }
  expect_declared({"power-loss"});
}

TEST_P(Conformance, ReplacesAFollowerAndTheLeader) {
  const auto system = cluster::find_system(".", GetParam()).value();
  const Extras extras{.environment = {{"JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1"}},
                      .shell = path_setup};
  // etcd refuses for five seconds after each start, and has tests of its own.
  const bool is_etcd = !system.is_library && !system.join.port.empty();
  constexpr std::uint64_t kStateBytes = 4U << 20U;
  const std::string state = std::to_string(system.join.port.empty() ? 0 : kStateBytes);
  ended =
      start({"run", GetParam(), "--profile", "uniform", "--check", "writes", "--rate", "200",
             "--state-size", state, "--warmup", "0", "--measure", "5m", "--out", out(), "--fault",
             std::string("replace-follower@1s,recover:1m") +
                 (is_etcd ? "" : ",replace-leader@0s,recover:1m")},
            extras)
          .wait(kConformanceTime);
  if (system.join.port.empty()) {
    EXPECT_EQ(ended.status, 2);
    EXPECT_TRUE(has(ended.err, "cannot change the members")) << ended.err;
    EXPECT_EQ(has(ended.err, "exec:"), !system.is_library) << ended.err;
    return;
  }
  const record::RunRecord record = read_record();
  const auto is_known_panic = [](const record::FailureRecord& failure) {  // etcd #21966
    return std::ranges::count(failure.log, "panic: failed to find local ID in cluster members") > 0;
  };
  EXPECT_TRUE(std::ranges::all_of(record.failures, is_known_panic)) << output();
  EXPECT_EQ(record.safety.status, SafetyStatus::kOk) << output();
  EXPECT_TRUE(has(record.safety.detail, "on 3 nodes")) << output();
  EXPECT_EQ(std::ranges::count(record.faults, "promoted", &record::FaultRecord::action),
            is_etcd ? 1 : 2)
      << output();
  // The second fault gives its member generation 2.
  const auto node = record.faults.at(record.faults.size() - 1).nodes.at(0);
  std::string logs;
  for (const auto& log : std::filesystem::directory_iterator(out() / "logs")) {
    logs += read_file(log.path());
  }
  EXPECT_TRUE(is_etcd || std::regex_search(logs, std::regex(witness_of(GetParam(), 2000 + node))))
      << logs;
}

INSTANTIATE_TEST_SUITE_P(Of, Conformance, ::testing::ValuesIn(consensus_systems()),
                         [](const auto& system) {
                           std::string name = system.param;
                           std::ranges::replace(name, '-', '_');
                           return name;
                         });

class ConformanceFails : public ConformanceTest {
 protected:
  void SetUp() override {
    if (const std::string missing = missing_tools() + remedy_on_path("libraft"); !missing.empty()) {
      GTEST_SKIP() << missing;
    }
  }
};

TEST_F(ConformanceFails, ForNodesThatDoNotReplicate) {
  std::ofstream(here() / "alone.toml") << R"(protocol = "wire"
executable = "{build}/raftperf-stub"
ports.client = 9100
start.command = [
  "{executable}", "--listen", "{address.client}", "--node", "{node}", "--run-token", "{run_token}",
]
durability = { default = "memory", memory.data_dir = "tmpfs" }
profiles.native.operation = "compare_and_set"
leader.move = "none"
)";
  EXPECT_EQ(verify({"./alone.toml", "--only", "linearizable,shared-syncs,round-trip", "--patience",
                    "12s", "--port-base", port()}),
            (CheckOutcomes{{"safety", "FAIL"},
                           {"linearizable", "FAIL"},
                           {"shared-syncs", "undecided"},
                           {"round-trip", "FAIL"}}))
      << output();
  EXPECT_TRUE(has(ended.out, "SAFETY VIOLATED by alone.")) << output();
  EXPECT_TRUE(has(ended.out, "acknowledged before a follower has them")) << output();
  EXPECT_EQ(ended.status, 1);
}

TEST_F(ConformanceFails, ForReplicasThatAppliedDifferentWrites) {
  const auto leader = start_stub({});
  const auto first = start_stub({"--node", "1"});
  const auto second = start_stub({"--node", "2"});
  for (const auto& [follower, profile] :
       {std::pair(&first, "native"), std::pair(&second, "uniform")}) {
    run(run_against(to_string(follower->endpoint()),
                    {"--profile", profile, "--rate", "1", "--warmup", "0", "--measure", "1s",
                     "--timeout", "30s"}));
    ASSERT_EQ(read_record().verification.applied, 1U);
    std::filesystem::remove_all(out());
  }
  const std::string nodes =
      net::to_string({leader.endpoint(), first.endpoint(), second.endpoint()});
  EXPECT_EQ(
      verify({"libraft", "--nodes", nodes, "--only", "replicas,overload", "--patience", "12s"}),
      (CheckOutcomes{{"safety", "FAIL"}, {"replicas", "FAIL"}, {"overload", "undecided"}}))
      << output();
}

TEST_F(ConformanceFails, ForAServerThatTakesOneWriteAtATime) {
  EXPECT_EQ(verify({"libraft", "--only", "shared-syncs,round-trip", "--set", "pending_max=1",
                    "--port-base", port()}),
            (CheckOutcomes{{"shared-syncs", "FAIL"}, {"round-trip", "FAIL"}}))
      << output();
  EXPECT_EQ(ended.status, 1);
}

TEST_F(ConformanceFails, ForARaftRsServerThatSkipsItsLog) {
  if (const std::string remedy = remedy_on_path("raft-rs"); !remedy.empty()) {
    GTEST_SKIP() << remedy;
  }
  const PortBlock block(1000);
  std::ofstream(here() / "copy.toml")
      << "extends = 'raft-rs'\nserver_flags = ['--durability', 'memory']\n";
  EXPECT_EQ(verify({"./copy.toml", "--only", "log", "--port-base", std::to_string(block.base())}),
            (CheckOutcomes{{"safety", "FAIL"}, {"log", "FAIL"}}))
      << output();
  EXPECT_EQ(ended.status, 1);
}

TEST_F(ConformanceFails, ForAServerThatTakesItsSnapshotsAtAnotherInterval) {
  for (const char* entries : {"40000", "1000000"}) {
    EXPECT_EQ(verify({"libraft", "--only", "snapshot-interval", "--port-base", port(),
                      std::string("--server-flags=--snapshot-threshold ") + entries}),
              (CheckOutcomes{{"snapshot-interval", "FAIL"}}))
        << output();
    EXPECT_EQ(ended.status, 1);
    std::filesystem::remove_all(out());
  }
}

TEST_F(ConformanceFails, ForALeaderThatJustStops) {
  EXPECT_EQ(verify({"libraft", "--only", "handover", "--set", "drain_timeout=0,election_timeout=2s",
                    "--port-base", port()}),
            (CheckOutcomes{{"handover", "FAIL"}}))
      << output();
}

TEST_F(ConformanceFails, ForANodeThatDiesUnderLoad) {
  const std::filesystem::path server =
      std::filesystem::path(RAFTPERF_PROGRAM).replace_filename("raftperf-libraft-server");
  std::ofstream(here() / "fragile") << fmt::format(R"(#!/bin/sh
[ "$2" = 2 ] || exec '{0}' "$@"
'{0}' "$@" 2>'{1}' &
until grep -qs '"snapshot' '{1}'; do sleep 0.02; done
kill -9 $!
exit 1
)",
                                                   server.string(), (here() / "log").string());
  std::filesystem::permissions(here() / "fragile", std::filesystem::perms::owner_all);
  EXPECT_EQ(verify({"libraft", "--only", "overload", "--executable", "./fragile", "--set",
                    "snapshot_threshold=1000", "--port-base", port()}),
            (CheckOutcomes{{"overload", "FAIL"}}))
      << output();
  EXPECT_EQ(ended.status, 4);
}

TEST_F(ConformanceFails, ForAnEtcdThatDoesNotSync) {
  if (const auto possible = cluster::VolatileDisk::check(); !possible) {
    GTEST_SKIP() << possible.error();
  }
  if (const std::string remedy = remedy_on_path("etcd"); !remedy.empty()) {
    GTEST_SKIP() << remedy;
  }
  // Without a snapshot it comes back, and the checks need not wait for it.
  EXPECT_EQ(verify({"etcd", "--only", "power-loss", "--server-flags=--unsafe-no-fsync", "--set",
                    "snapshot_count=100000", "--port-base", port()}),
            (CheckOutcomes{{"safety", "FAIL"}, {"power-loss", "FAIL"}}))
      << output();
  EXPECT_TRUE(has(ended.out, " missing: ")) << output();
}

}  // namespace
}  // namespace raftperf::e2e
