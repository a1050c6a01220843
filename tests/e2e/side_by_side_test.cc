// SPDX-License-Identifier: Apache-2.0
//
// Commands that run at the same time.
#include <csignal>
#include <deque>

#include "record/results_folder.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

using SideBySide = LibraftTest;

TEST_F(SideBySide, EightRunsOnDefaultPortsEachCheckTheirOwnWrites) {
  constexpr std::size_t kRuns = 8;
  std::deque<Process> tools;
  for (std::size_t i = 0; i < kRuns; ++i) {
    tools.push_back(start({"run", "libraft", "--cluster-size", "1", "--rate", "50", "--warmup", "0",
                           "--measure", "1s", "--check", "writes"}));
  }
  std::string said;
  for (Process& tool : tools) {
    said += tool.wait(kLong).err;
  }
  const auto folders = entries_of(here() / "results");
  ASSERT_EQ(folders.size(), kRuns) << said;
  for (const std::filesystem::path& folder : folders) {
    const auto record = record::read_record(folder / "run.json");
    ASSERT_TRUE(record.ok()) << record.error();
    EXPECT_EQ(record->verification.status, VerificationStatus::kPassed) << folder << said;
    EXPECT_TRUE(record->failures.empty()) << folder << said;
  }
  EXPECT_TRUE(entries_of(state() / "jobs").empty());
}

TEST_F(SideBySide, NoClusterStartsOnThePortsThatAClientStillLoads) {
  const Words one_node{"libraft", "--cluster-size", "1", "--port-base", port()};
  ASSERT_EQ(run(Words{"cluster", "start"} + one_node + Words{"--limit", "3m"}).status, 0);
  const Process client = start({"cluster", "client", "libraft", "--rate", "50", "--warmup", "0",
                                "--measure", "2m", "--out", out()});
  EXPECT_TRUE(eventually([&] { return !seconds_so_far().empty(); }, kLong)) << client.err();
  client.send_signal(SIGSTOP);  // Or it might give up before the next command starts.
  EXPECT_EQ(run({"cluster", "stop", "libraft"}).status, 0);
  const Ended next = run(Words{"run"} + one_node + Words{"--warmup", "0", "--measure", "300ms"});
  client.send_signal(SIGKILL);
  EXPECT_EQ(next.status, 3) << next.out;
  EXPECT_TRUE(has(next.err, "port " + port() + " is reserved")) << next.err;
}

}  // namespace
}  // namespace raftperf::e2e
