// SPDX-License-Identifier: Apache-2.0
//
// Faults as conditions, recovery against the user's target, and systems that hide their leader.
#include <fstream>

#include "record/results_folder.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

class FaultMetrics : public LibraftTest {
 protected:
  Ended run_described(const std::string& description, const Words& options) {
    std::ofstream(here() / "mine.toml") << description;
    return run(Words{"run", "./mine.toml", "--rate", "200", "--warmup", "0", "--port-base", port(),
                     "--out", out()} +
               options);
  }
};

TEST_F(FaultMetrics, RunsWithAFaultThroughoutCompareByLatency) {
  std::ofstream(here() / "plan.toml") << "systems = ['libraft']\nfault = 'kill-follower@0s'\n"
                                         "set = ['batch_max=1', 'batch_max=9']\nrate = 300\nwarmup "
                                         "= 0\nmeasure = '500ms'\nrepeats = 2\n";
  run({"sweep", "plan.toml", "--port-base", port(), "--out", out()});
  std::ofstream table(here() / "valid.csv");
  table << analysis::sweep_csv_header();
  auto stored = analysis::read_sweep_csv(read_file(out() / "sweep.csv")).value();
  for (analysis::SweepRow& row : stored.rows) {
    EXPECT_TRUE(row.variant.ends_with(" fault=kill-follower@0s")) << row.variant;
    row.rig = RigStatus::kValid;  // That depends on the machine.
    table << sweep_csv_line(row);
  }
  table.close();
  EXPECT_TRUE(run({"analyze", "valid.csv"}).out.starts_with("For libraft"));
  const Ended compared =
      run({"compare", "valid.csv", "--between", "set=batch_max=1", "set=batch_max=9"});
  EXPECT_TRUE(has(compared.out, "p50")) << compared.err;
}

TEST_F(FaultMetrics, ARunThatHadTimeToRecoverAndDidNotMissesItsTarget) {
  const Ended ended = run(run_libraft({"--rate", "200", "--warmup", "0", "--measure", "9s",
                                       "--timeout", "1s", "--p99", "1m", "--check", "off",
                                       "--fault", "kill-node:1@1500ms,kill-node:node2@1500ms"}));
  const auto record = read_record();
  EXPECT_EQ(std::ranges::count(record.findings, "slow_recovery", &record::FindingRecord::code), 1);
  EXPECT_EQ(ended.status, record.rig.status == RigStatus::kInvalid ? 1 : 5) << ended.out;
}

TEST_F(FaultMetrics, NodesThatNameNoLeaderCanBePausedAndRestarted) {
  const Ended ended =
      run_described("extends = 'static-http'\n",
                    {"--measure", "7s", "--fault", "stop-node:2@0s+100ms,rolling-restart@1s"});
  const auto record = read_record();
  ASSERT_EQ(record.faults.size(), 8U) << ended.err;
  EXPECT_EQ(record.faults.front().nodes, std::vector{2});
  EXPECT_TRUE(std::ranges::all_of(record.faults, &record::FaultRecord::confirmed));
}

TEST_F(FaultMetrics, ANodeThatDoesNotExistIsRefused) {
  for (const auto& [fault, problem] :
       {std::pair("kill-node:3@1s", "there is no node 3; use 0 to 2"),
        {"kill-node@1s", "expected the number of a node"}}) {
    const Ended ended = run(run_libraft({"--fault", fault}));
    EXPECT_EQ(ended.status, 2);
    EXPECT_TRUE(has(ended.err, problem)) << ended.err;
  }
}

TEST_F(FaultMetrics, ATransferThatTookElectionsSaysSo) {
  const Ended ended =
      run_described(R"(protocol = 'wire'
executable = '{build}/tests/raftperf-fake-server'
ports.client = 9300
durability = {default = 'memory', memory.data_dir = 'tmpfs'}
start.command = ['{executable}', '--node', '{node}', '--listen', '{address.client}', '--run-token', '{run_token}', '--leader-file', '{system}/leader', '--pid-file', '-', '--bad', 'handover']
profiles.uniform.operation = 'append'
)",
                    {"--measure", "2s", "--verify", "off", "--fault", "transfer-leader@0"});
  const auto record = read_record();
  ASSERT_EQ(record.faults.size(), 1U) << ended.err;
  EXPECT_TRUE(has(record.faults[0].evidence, "it took elections over 3 terms"));
}

// Node 0 leads at the first start, and node 1 at the second. Only `{node}` tells which does.
TEST_F(FaultMetrics, ALeaderThatCannotMoveIsElectedWhereItIsWanted) {
  const Ended ended = run_described(R"(protocol = 'http'
executable = '/bin/sh'
ports.client = 9300
durability = {default = 'memory', memory.data_dir = 'tmpfs'}
start.command = ['{executable}', '-c', 'mkdir {system}/started{node}; exec {build}/raftperf-stub --protocol http --status-page on --node {node} --leader $? --listen {address.client} --run-token {run_token}']
http.path = '/write'
leader = {status_path = '/raftperf/status', is_leader = '"leader":{node}', move = 'none'}
)",
                                    {"--measure", "1s", "--leader", "node1"});
  EXPECT_EQ(read_record().cluster.leader_at_start, 1) << ended.err;
}

}  // namespace
}  // namespace raftperf::e2e
