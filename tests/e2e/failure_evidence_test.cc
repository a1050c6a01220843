// SPDX-License-Identifier: Apache-2.0
#include <fstream>

#include "host/process.h"
#include "record/roles.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

class FailureEvidence : public ToolTest {
 protected:
  /// Runs one node, whose data is a small file and one that is too large to keep.
  Ended run_node(const std::string& defect) {
    std::ofstream(here() / "fake.toml") << R"(
protocol = "wire"
executable = "{build}/tests/raftperf-fake-server"
ports.client = 8300
start.command = ["/bin/sh", "-c", "echo entry >$0/wal; truncate -s 1G $0/huge; exec \"$@\"", "{data_dir}",
                 "{executable}", "--node", "{node}", "--listen", "{address.client}",
                 "--run-token", "{run_token}", "--leader-file", "none", "--pid-file", "-"]
durability = { default = "memory", memory.data_dir = "tmpfs" }
knobs.bad = { flag = "--bad", default = "no" }
profiles.native.operation = "append"
)";
    return run({"run",         "./fake.toml", "--cluster-size",
                "1",           "--rate",      "100",
                "--warmup",    "0",           "--measure",
                "1500ms",      "--timeout",   defect == "no" ? "10s" : "300ms",
                "--patience",  "2s",          "--verify",
                "off",         "--set",       "bad=" + defect,
                "--port-base", port(),        "--out",
                out()});
  }

  /// On a machine that cannot give a stack trace, the record must say why.
  void expect_stack(const record::EvidenceRecord& evidence) const {
    if (evidence.has_core && cluster::find_program("gdb")) {
      EXPECT_TRUE(has(read_file(out() / evidence.stack), "fail_on_purpose")) << evidence.stack;
      EXPECT_TRUE(has(read_file(out() / "report.html"), "fail_on_purpose"));
    } else {
      EXPECT_TRUE(
          has(evidence.left_out.back(), evidence.has_core ? "gdb is missing" : "its core, because"))
          << evidence.left_out.back();
    }
  }
};

TEST_F(FailureEvidence, ACrashLeavesItsStackAndItsPrivateFiles) {
  const Ended ended = run_node("segfault");
  ASSERT_EQ(ended.status, 4) << ended.out << ended.err;
  const record::RunRecord record = read_record();
  const record::EvidenceRecord& evidence = record.evidence.at(0);
  expect_stack(evidence);
  const std::filesystem::path directory = evidence.directory;
  EXPECT_EQ(directory.parent_path().parent_path(), state() / "evidence");
  EXPECT_EQ(std::filesystem::status(state() / "evidence").permissions(),
            std::filesystem::perms::owner_all);
  EXPECT_EQ(read_file(directory / "data/wal"), "entry\n");
  EXPECT_EQ(std::filesystem::exists(directory / "core"), evidence.has_core);
  EXPECT_FALSE(std::filesystem::exists(directory / "data/huge"));
  EXPECT_TRUE(has(ended.out, "left out of node0: 1 of its data files")) << ended.out;

  const std::string merged = read_file(out() / record::kMergedLogFile);
  EXPECT_TRUE(has(merged, " node0 write 50 with password=[redacted]\n")) << merged;
  const auto roles = record::read_roles(out() / record::kRolesFile).value();
  EXPECT_EQ(roles.front().role, "leader");
  EXPECT_EQ(roles.back().role, "down");
  EXPECT_TRUE(
      has(read_file(out() / "report.html"), "<title>fake FAILED: node0 was killed by SIGSEGV"));
}

TEST_F(FailureEvidence, AHungNodeShowsItsStackAndGainsNoFailureByThat) {
  const Ended ended = run_node("hang");
  ASSERT_EQ(ended.status, 4) << ended.out << ended.err;
  const record::RunRecord record = read_record();
  expect_stack(record.evidence.at(0));
  EXPECT_EQ(std::ranges::count(record.failures, "node_exited", &record::FailureRecord::code), 0);
  expect_no_servers(std::chrono::seconds{10});
}

TEST_F(FailureEvidence, APassedRunKeepsNone) {
  const Ended ended = run_node("no");
  EXPECT_TRUE(read_record().evidence.empty()) << ended.out;
  for (const auto& path : {state() / "evidence", out() / record::kRolesFile,
                           out() / record::kMergedLogFile, out() / "report.html"}) {
    EXPECT_FALSE(std::filesystem::exists(path)) << path;
  }
}

}  // namespace
}  // namespace raftperf::e2e
