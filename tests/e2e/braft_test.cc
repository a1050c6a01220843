// SPDX-License-Identifier: Apache-2.0
//
// Runs on three real nodes of braft, where it is built.
#include <csignal>

#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

class Braft : public ToolTest {
 protected:
  [[nodiscard]] Words run_braft(const Words& more) const {
    return Words{"run", "braft", "--port-base", port(), "--out", out()} + more;
  }

  static void expect_passed(const record::RunRecord& record) {
    expect_books_close(record);
    EXPECT_GT(record.books.ok, 0U);
    EXPECT_EQ(record.verification.status, VerificationStatus::kPassed)
        << record.verification.detail;
  }
};

TEST_F(Braft, UniformProfileInAnOpenLoopWithALogOnDisk) {
  const Ended ended =
      run(run_braft({"--mode", "open", "--rate", "200", "--warmup", "0s", "--measure", "1s",
                     "--profile", "uniform", "--value-size", "256", "--durability", "fsync"}));
  SCOPED_TRACE(ended.out + ended.err);
  const auto record = read_record();
  expect_passed(record);
  EXPECT_EQ(record.books.scheduled, 200U);
  EXPECT_EQ(record.driver, "wire");
  expect_no_servers(2s);
}

TEST_F(Braft, WhatTheStateRefusesIsRejectedAndNotSentAgain) {
  const Ended ended = run(
      run_braft({"--threads", "10", "--warmup", "0s", "--measure", "1s", "--set", "keys_max=4"}));
  SCOPED_TRACE(ended.out + ended.err);
  const auto record = read_record();
  expect_passed(record);
  EXPECT_GT(record.books.rejected, 0U);
  EXPECT_EQ(record.books.unknown_total(), 0U);
}

TEST_F(Braft, ReadsLargeValuesInPiecesOfMoreThanFourKiB) {
  Process tool = start(run_braft({"--rate", "200", "--warmup", "0s", "--measure", "60s",
                                  "--profile", "uniform", "--value-size", "60000"}));
  const auto counter = [](pid_t server, const std::string& name) {
    const std::string counters = read_file("/proc/" + std::to_string(server) + "/io");
    return std::stoull(counters.substr(counters.find(name) + name.size()));
  };
  for (const NodeNotice& node : nodes_of(tool, 3)) {
    const pid_t server = node.pid;
    ASSERT_TRUE(eventually([&] { return counter(server, "rchar:") > 40'000'000; }, kLong));
    EXPECT_GT(counter(server, "rchar:") / counter(server, "syscr:"), 4096U);
  }
  tool.send_signal(SIGINT);
  tool.wait(kLong);
}

TEST_F(Braft, ClusterMovesItsLeaderAndLogsNoWarnings) {
  const Ended started = run({"cluster", "start", "braft", "--port-base", port()});
  ASSERT_EQ(started.status, 0) << started.err;
  const Ended moved = run({"cluster", "transfer-leader", "braft", "--leader", "node2"});
  EXPECT_NE(moved.out.find("node2 leads"), std::string::npos) << moved.out << moved.err;
  const Ended logs = run({"cluster", "logs", "braft"});
  EXPECT_NE(logs.out.find(R"("event":"ready")"), std::string::npos) << logs.out << logs.err;
  EXPECT_EQ(logs.out.find("\nW"), std::string::npos) << logs.out;
  EXPECT_EQ(run({"cluster", "stop", "braft"}).status, 0);
}

}  // namespace
}  // namespace raftperf::e2e
