// SPDX-License-Identifier: Apache-2.0
//
// One load from several processes, by --client-hosts.
#include <algorithm>
#include <csignal>
#include <sstream>

#include "host/process.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

class Clients : public LibraftTest {
 protected:
  void SetUp() override {
    LibraftTest::SetUp();
    if (!std::filesystem::exists(program_folder() / "raftperf-mpi.so")) {
      GTEST_SKIP() << "needs Open MPI: make mpi";
    }
  }

  static std::filesystem::path program_folder() {
    return std::filesystem::path(RAFTPERF_PROGRAM).parent_path();
  }

  /// Starts a run of two clients, and sends one of them a signal once both have told `second`.
  Process start_and_signal(int signal, const std::string& second, const Words& more) {
    Process tool =
        start(run_libraft(Words{"--rate", "500", "--warmup", "0", "--client-hosts", "2"} + more));
    EXPECT_TRUE(eventually([&] { return tool.out().find(second) != std::string::npos; }, kLong))
        << tool.err();
    const std::vector<pid_t> both = clients();
    EXPECT_EQ(both.size(), 2U);
    if (!both.empty()) {
      ::kill(both.back(), signal);
    }
    return tool;
  }

  /// The client processes of this test's tool, which gives them its TMPDIR.
  [[nodiscard]] std::vector<pid_t> clients() const {
    std::vector<pid_t> all = processes_with(std::string(RAFTPERF_PROGRAM) + " client");
    std::erase_if(all, [this](pid_t pid) {
      const std::string environment = read_file("/proc/" + std::to_string(pid) + "/environ");
      return environment.find(scratch().string()) == std::string::npos;
    });
    // mpirun (prterun in Open MPI 5) has the same words among its own.
    std::erase_if(all, [](pid_t pid) {
      return !read_file("/proc/" + std::to_string(pid) + "/comm").starts_with("raftperf");
    });
    return all;
  }
};

TEST_F(Clients, OfferTogetherWhatOneWould) {
  run(run_libraft({"--rate", "1001", "--burst", "7", "--warmup", "1s", "--measure", "2s",
                   "--client-hosts", "3", "--workers", "2"}));
  const record::RunRecord record = read_record();
  EXPECT_EQ(record.books.scheduled, 2002U);
  expect_books_close(record);
  EXPECT_EQ(record.verification.status, VerificationStatus::kPassed) << record.verification.detail;
  EXPECT_EQ(record.client.workers, 6U);
  ASSERT_EQ(record.client.machines.size(), 3U);
  EXPECT_TRUE(std::any_of(record.client.machines.begin(), record.client.machines.end(),
                          [](const auto& client) { return client.start_error_us > 0; }));
  EXPECT_TRUE(clients().empty());
}

TEST_F(Clients, OneThatDiesEndsTheRunWithItsName) {
  Process tool = start_and_signal(SIGKILL, "3 s ", {"--measure", "60s"});
  const Ended ended = tool.wait(kLong);
  EXPECT_EQ(ended.status, 1) << ended.err;
  EXPECT_NE(ended.err.find("a client was lost: process rank"), std::string::npos) << ended.err;
  EXPECT_NE(ended.err.find("(Killed)"), std::string::npos) << ended.err;
  const record::RunRecord record = read_record();
  EXPECT_EQ(record.rig.status, RigStatus::kInvalid);
  EXPECT_EQ(record.books.scheduled % 500, 0U) << "whole seconds of both";
  EXPECT_GT(record.books.scheduled, 0U);
  EXPECT_TRUE(clients().empty());
  expect_no_servers(10s);
}

TEST_F(Clients, OneThatHangsIsNotWaitedForForEver) {
  Process tool = start_and_signal(SIGSTOP, "2 s ",
                                  {"--measure", "4s", "--timeout", "1s", "--drain-timeout", "1s"});
  const Ended ended = tool.wait(kLong);
  EXPECT_EQ(ended.status, 1) << ended.err;
  EXPECT_NE(ended.err.find("is not responding"), std::string::npos) << ended.err;
  EXPECT_EQ(read_record().rig.status, RigStatus::kInvalid);
  EXPECT_TRUE(eventually([&] { return clients().empty(); }, 30s));
}

TEST_F(Clients, StopWithTheirTool) {
  Process tool = start(
      run_libraft({"--rate", "500", "--warmup", "0", "--measure", "60s", "--client-hosts", "2"}));
  ASSERT_TRUE(eventually([&] { return clients().size() == 2; }, kLong)) << tool.err();
  tool.send_signal(SIGKILL);
  EXPECT_TRUE(eventually([&] { return clients().empty(); }, 30s));
}

TEST_F(Clients, ListenOnlyOnLoopback) {
  Process tool = start(
      run_libraft({"--rate", "500", "--warmup", "0", "--measure", "60s", "--client-hosts", "2"}));
  ASSERT_TRUE(eventually([&] { return has(tool.out(), "1 s "); }, kLong)) << tool.err();
  const std::vector<pid_t> with_mpirun = processes_with(std::string(RAFTPERF_PROGRAM) + " client");
  std::istringstream sockets(cluster::output_of({"ss", "-Hltnp"}).value());
  int count = 0;
  for (std::string line; std::getline(sockets, line);) {
    if (std::ranges::any_of(with_mpirun, [&](pid_t pid) {
          return has(line, "pid=" + std::to_string(pid) + ",");
        })) {
      ++count;
      EXPECT_TRUE(has(line, " 127.0.0.1:") || has(line, " [::1]:")) << line;
    }
  }
  EXPECT_GE(count, 3) << "mpirun and each client listen";
  finish_after_seconds(tool, 1, [](const TimelineRow&) { return true; });
}

TEST_F(Clients, HaveEveryWriteChecked) {
  const Ended ended =
      run(run_libraft({"--rate", "500", "--warmup", "0", "--measure", "1s", "--client-hosts", "2",
                       "--workers", "2", "--check", "writes"}));
  SCOPED_TRACE(ended.err);
  const auto record = read_record();
  expect_applied(record);
  EXPECT_EQ(record.verification.checked_writes, record.books.ok);
}

}  // namespace
}  // namespace raftperf::e2e
