// SPDX-License-Identifier: Apache-2.0
#include "observe/neighbours.h"

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>

namespace raftperf::observe {
namespace {

/// Two seconds of four cores, in which client and nodes used 4 s.
std::optional<double> share_with(double busy_s, double processes_s) {
  return neighbour_share({.allowed = {.cores = 4, .at_s = 10}, .ours_s = 1},
                         {.allowed = {.cores = 4, .at_s = 12, .programs_s = busy_s},
                          .processes_s = processes_s,
                          .ours_s = 5});
}

TEST(NeighbourShare, IsWhatOtherProcessesUsedOnOurCores) {
  EXPECT_EQ(share_with(6, 6), 0.25);
  EXPECT_EQ(share_with(6, 4), 0) << "the kernel worked for us";
  EXPECT_EQ(share_with(4, 20), 0) << "they ran on other cores";
}

TEST(NeighbourShare, IsUnknownWithoutTheNodesOrInAMoment) {
  const CpuUse from{.allowed = {.cores = 4, .at_s = 10}, .ours_s = 1};
  EXPECT_FALSE(neighbour_share(from, {.allowed = {.cores = 4, .at_s = 12}}));
  EXPECT_FALSE(neighbour_share(from, from));
  EXPECT_FALSE(read_cpu_use({.nodes = {std::nullopt}, .word = ""}).ours_s);
}

TEST(ProcessesCpu, LeavesOutTheKernelAndEstimatesWhatAContainerHides) {
  const auto root = std::filesystem::path(testing::TempDir()) / fmt::format("cpu-{}", ::getpid());
  const auto add = [&root](int pid, int flags, const char* ticks) {
    const auto folder = root / "proc" / std::to_string(pid);
    std::filesystem::create_directories(folder);
    std::ofstream(folder / "stat")
        << fmt::format("{} (a) b) S 1 1 1 0 -1 {} 9 9 9 9 {} 20 0\n", pid, flags, ticks);
  };
  add(1, 0x400100, "100 200 300 400");
  std::ofstream(root / "proc/stat") << "cpu  5000 1000 9000 70000\n";
  EXPECT_DOUBLE_EQ(processes_cpu_s(root), 60 + 6);
  add(2, 0x208040, "0 7000 0 0");
  EXPECT_DOUBLE_EQ(processes_cpu_s(root), 10);
  std::filesystem::remove_all(root);
}

}  // namespace
}  // namespace raftperf::observe
