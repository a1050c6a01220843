// SPDX-License-Identifier: Apache-2.0
#include "base/machine_cpu.h"

#include <gtest/gtest.h>
#include <sched.h>
#include <unistd.h>

#include <fstream>
#include <string>

namespace raftperf {
namespace {

namespace fs = std::filesystem;

class MachineCpuTest : public testing::Test {
 protected:
  MachineCpuTest() { fs::create_directories(root_ / "proc"); }
  void TearDown() override { fs::remove_all(root_); }

  /// A machine of one CPU, on which this process may run.
  const fs::path& machine(const std::string& ticks) {
    std::ofstream(root_ / "proc/stat")
        << "cpu  " << ticks << "\ncpu" << ::sched_getcpu() << " " << ticks << "\nintr 1\n";
    return root_;
  }

 private:
  fs::path root_ = fs::path(testing::TempDir()) / ("machine-cpu-" + std::to_string(::getpid()));
};

constexpr const char* kBefore = "100 0 100 800 0 0 0 0";

// One second later: 20 ticks idle, 5 in iowait, 5 in interrupts and 10 stolen.
TEST_F(MachineCpuTest, BusyTimeDoesNotDependOnWhatTheTimerTicksSampled) {
  for (const char* after :
       {"130 0 130 820 5 2 3 10", "101 0 104 820 5 2 3 10", "170 0 130 820 5 2 60 10"}) {
    const auto from = machine_cpu(machine(kBefore), 10);
    const auto to = machine_cpu(machine(after), 11);
    EXPECT_EQ(busy_share(from, to), 0.65) << after;
    EXPECT_EQ(steal_share(from, to), 0.1) << after;
    const double programs_before_s = allowed_cpu(machine(kBefore), 10).programs_s;
    EXPECT_NEAR(allowed_cpu(machine(after), 11).programs_s - programs_before_s, 0.65, 1e-9)
        << after;
  }
}

TEST_F(MachineCpuTest, AnIdleMachineIsNotBusyDespiteRounding) {
  const auto from = machine_cpu(machine(kBefore), 10);
  EXPECT_EQ(busy_share(from, machine_cpu(machine("100 0 100 901 0 0 0 0"), 11)), 0);
}

TEST_F(MachineCpuTest, CountersOfZeroAreUnknown) {
  EXPECT_FALSE(machine_cpu(machine("0 0 0 0 0 0 0 0")));
  EXPECT_EQ(allowed_cpu(machine("0 0 0 0 0 0 0 0")).cores, 0);
}

}  // namespace
}  // namespace raftperf
