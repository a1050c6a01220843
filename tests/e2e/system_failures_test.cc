// SPDX-License-Identifier: Apache-2.0
//
// A system that fails is the result of its run, with the logs that explain it.
#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <fstream>

#include "cluster/cluster_probe.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

class SystemFailure : public LibraftTest {
 protected:
  /// `text` with each run of white space as one blank, since a summary is wrapped.
  static std::string unwrapped(std::string text) {
    std::ranges::replace(text, '\n', ' ');
    const auto are_blanks = [](char a, char b) { return a == ' ' && b == ' '; };
    text.erase(std::unique(text.begin(), text.end(), are_blanks), text.end());
    return text;
  }

  static bool says(const std::string& text, const std::string& part) {
    return unwrapped(text).find(part) != std::string::npos;
  }

  /// The summary, which follows the progress lines after an empty one.
  static std::string summary_of(const Ended& ended) {
    const std::size_t gap = ended.out.find("\n\n");
    return gap == std::string::npos ? "" : unwrapped(ended.out.substr(gap + 2));
  }

  static std::vector<std::string> codes_of(const record::RunRecord& record) {
    std::vector<std::string> codes;
    codes.reserve(record.failures.size());
    for (const record::FailureRecord& failure : record.failures) {
      codes.push_back(failure.code);
    }
    return codes;
  }

  [[nodiscard]] std::string log_of(int node) const {
    return read_file(out() / fmt::format("logs/node{}.log", node));
  }

  /// Returns once the run has recorded this many more seconds.
  [[nodiscard]] bool measures_on(int seconds) const {
    const auto rows = [this] {
      return std::ranges::count(read_file(out() / "timeline.csv"), '\n');
    };
    const auto goal = std::max<std::ptrdiff_t>(rows(), 1) + seconds;
    return eventually([&] { return rows() >= goal; }, kLong);
  }

  /// Describes libraft behind a script that logs its secret knob and first runs `guard`.
  [[nodiscard]] std::string describe_guarded(const std::string& guard) const {
    std::filesystem::create_directories(here());
    std::ofstream(here() / "start")
        << "node=$3\nfor last; do :; done\necho \"joining with $last\"\n"
        << guard << "\nexec \"$1\" $(shift; echo \"${*% --join*}\")\n";
    std::ofstream(here() / "fragile.toml") << fmt::format(R"(protocol = "wire"
executable = "{{build}}/raftperf-libraft-server"
[ports]
client = 9100
raft = 9200
[start]
command = ["/bin/sh", "{}/start", "{{executable}}", "--node", "{{node}}", "--nodes", "{{nodes.raft}}",
  "--listen", "{{address.client}}", "--dir", "{{data_dir}}", "--bootstrap", "--run-token", "{{run_token}}"]
[durability]
default = "memory"
memory.data_dir = "tmpfs"
[knobs.join_token]
flag = "--join"
default = "none"
description = "a credential"
[profiles.native]
operation = "compare_and_set"
)",
                                                          here().string());
    return "./fragile.toml";
  }
};

TEST_F(SystemFailure, ANodeKilledAfterARestartLeadsTheSummary) {
  Process tool =
      start(run_libraft({"--rate", "100", "--warmup", "0", "--measure", "200s", "--set",
                         "election_timeout=300ms", "--fault", "restart-all@500ms+200ms"}));
  const auto first = nodes_of(tool, 3);
  std::vector<net::Endpoint> clients;
  clients.reserve(first.size());
  for (const NodeNotice& node : first) {
    clients.push_back({"127.0.0.1", static_cast<std::uint16_t>(ports().base() + node.node)});
  }
  auto probe = *cluster::ClusterProbe::create("wire", clients);
  ASSERT_TRUE(eventually(
      [&] {
        const auto is_gone = [](const NodeNotice& node) { return ::kill(node.pid, 0) != 0; };
        const auto views = probe.look(1s);
        return std::ranges::all_of(first, is_gone) && cluster::is_in_service(views) &&
               std::ranges::count(views, cluster::NodeView::Contact::kAnswers,
                                  &cluster::NodeView::contact) == 3;
      },
      kLong));
  ASSERT_TRUE(measures_on(2));
  ASSERT_EQ(::kill(servers().at(0), SIGKILL), 0);
  ASSERT_TRUE(measures_on(1));
  tool.send_signal(SIGINT);
  const Ended ended = tool.wait(kLong);
  SCOPED_TRACE(ended.out + ended.err);
  const auto record = read_record();
  ASSERT_EQ(codes_of(record), Words{"node_exited"});
  const record::FailureRecord& failure = record.failures[0];
  EXPECT_EQ(failure.detail, fmt::format("node{} was killed by SIGKILL at {:.1f} s",
                                        failure.node.value_or(-1), failure.at_s));
  EXPECT_TRUE(summary_of(ended).starts_with("libraft FAILED: " + failure.detail));
  EXPECT_EQ(ended.status, 4);
  EXPECT_EQ(record.safety.status, SafetyStatus::kUndecided) << record.safety.detail;
  for (int node = 0; node < 3; ++node) {
    const std::string log = log_of(node);
    const std::size_t restart = log.find("the node was restarted");
    EXPECT_LT(log.find("\"ready\""), restart) << log;
    EXPECT_NE(log.find("\"ready\"", restart), std::string::npos) << log;
  }
}

TEST_F(SystemFailure, AServerThatCannotRestartIsQuotedWithoutItsSecret) {
  const std::string system = describe_guarded(fmt::format(
      R"(mkdir '{}'/started$node 2>/dev/null || {{ echo "cannot load the snapshot with $last"; exit 7; }})",
      here().string()));
  const Ended ended = run({"run", system, "--port-base", port(), "--out", out(), "--rate", "100",
                           "--warmup", "0", "--measure", "3s", "--timeout", "1s", "--set",
                           "join_token=hunter2-s3cr3t", "--fault", "restart-all@500ms+200ms"});
  SCOPED_TRACE(ended.out + ended.err);
  const auto record = read_record();
  ASSERT_EQ(codes_of(record),
            (Words{"restart_failed", "restart_failed", "restart_failed", "not_recovered"}));
  EXPECT_TRUE(says(record.failures[0].detail, "failed to restart and exited with status 7 at "));
  EXPECT_EQ(record.failures[0].log, Words{"cannot load the snapshot with [redacted]"});
  EXPECT_TRUE(summary_of(ended).starts_with("fragile FAILED: " + record.failures[0].detail));
  EXPECT_TRUE(says(ended.out, "cannot load the snapshot"));
  EXPECT_EQ(ended.status, 4);
  EXPECT_TRUE(log_of(1).starts_with("joining with [redacted]\n")) << log_of(1);
  EXPECT_FALSE(says(log_of(1) + read_file(out() / "run.json") + ended.out + ended.err, "s3cr3t"));
}

TEST_F(SystemFailure, ARunOnAPersistentClusterKeepsOnlyItsOwnPartOfTheLogs) {
  ASSERT_EQ(run({"cluster", "start", "libraft", "--port-base", port()}).status, 0);
  const Ended ended = run({"cluster", "client", "libraft", "--out", out(), "--rate", "100",
                           "--warmup", "0", "--measure", "4s", "--fault", "kill-follower@0+200ms"});
  EXPECT_EQ(run({"cluster", "stop", "libraft"}).status, 0);
  const auto record = read_record();
  EXPECT_EQ(codes_of(record), Words{}) << ended.out;
  ASSERT_FALSE(record.faults.empty()) << ended.out << ended.err;
  for (int node = 0; node < 3; ++node) {
    EXPECT_TRUE(std::filesystem::exists(out() / fmt::format("logs/node{}.log", node)));
    EXPECT_EQ(says(log_of(node), "\"ready\""), node == record.faults[0].nodes.at(0))
        << log_of(node);
  }
}

TEST_F(SystemFailure, AUsersClusterThatDiesForGoodHasNotRecovered) {
  auto stub = start_stub({});
  Process tool = start(
      run_against(net::to_string(stub.endpoint()), {"--rate", "200", "--warmup", "0", "--measure",
                                                    "4s", "--timeout", "1s", "--patience", "4s"}));
  ASSERT_TRUE(measures_on(1));
  ASSERT_EQ(::kill(stub.pid(), SIGKILL), 0);
  const Ended ended = tool.wait(kLong);
  SCOPED_TRACE(ended.out + ended.err);
  EXPECT_EQ(codes_of(read_record()), Words{"not_recovered"});
  EXPECT_TRUE(summary_of(ended).starts_with("libraft FAILED: the cluster lost service at "));
  EXPECT_EQ(ended.status, 4);
  EXPECT_TRUE(says(ended.out, "node0 (leader) was unreachable from "));
  EXPECT_FALSE(says(ended.out, "logs/")) << "there are none";
}

// Both stubs serve, as the members of a cluster do that forward to their leader. Both also claim to
// lead in the same term, and then the first counts as the leader.
TEST_F(SystemFailure, IsNotASilentLeaderWhoseLoadMoves) {
  auto leader = start_stub({});
  auto other = start_stub({});
  Process tool = start(run_against(net::to_string({leader.endpoint(), other.endpoint()}),
                                   {"--rate", "100", "--warmup", "0", "--measure", "200s",
                                    "--timeout", "3s", "--verify", "off"}));
  ASSERT_TRUE(measures_on(1));
  ASSERT_EQ(::kill(leader.pid(), SIGSTOP), 0);
  // More than the probes for a leader, so the client has seen a response.
  const bool has_moved =
      eventually([&] { return counter(other.counters(), "applied") >= 100; }, kLong);
  tool.send_signal(SIGINT);
  const Ended ended = tool.wait(kLong);
  ASSERT_EQ(::kill(leader.pid(), SIGCONT), 0);
  SCOPED_TRACE(ended.out + ended.err);
  ASSERT_TRUE(has_moved);
  const auto record = read_record();
  EXPECT_EQ(codes_of(record), Words{});
  EXPECT_TRUE(says(ended.out, "node0 (leader) was silent from "));
  EXPECT_TRUE(says(ended.out, " s to the end"));
  EXPECT_TRUE(says(ended.out, "the load moved to node1 at "));
  ASSERT_TRUE(record.window.outage.has_value());
  // The timeout counts as the outage's end only if a response follows within a tenth of it.
  if (record.window.outage->length_s < 3.3) {
    EXPECT_TRUE(says(ended.out, "outage at most "));
    EXPECT_TRUE(says(ended.out, "--timeout ended the outage"));
  }
  ASSERT_FALSE(record.load.reasons.empty());
  EXPECT_TRUE(says(record.load.reasons[0].remedy, "outage")) << "the rate is not to blame";
}

}  // namespace
}  // namespace raftperf::e2e
