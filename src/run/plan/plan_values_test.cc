// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include <fstream>

#include "base/temporary_directory.h"
#include "measure/room.h"
#include "plan/plan_for_test.h"

namespace raftperf::run::planning {
namespace {

constexpr std::uint64_t kMiB = 1U << 20U;

constexpr const char* kDefinition = R"(
kind = "library"
protocol = "wire"
executable = "/bin/true"
ports.client = 12000
start.command = ["{executable}"]
durability = { default = "memory", memory.data_dir = "tmpfs" }
profiles.uniform.operation = "append"
profiles.kv.operation = "set"
snapshots = { file = "snap", interval = "interval", trailing = "trailing", state_max = "2GiB" }
payload_limits.buffer = { knob = "buffer", divisor = 8, overhead = 100 }
payload_limits.message = { size = "16MiB", overhead = 100 }
[knobs]
buffer = { flag = "--buffer", default = "16MiB", unit = "size" }
heap = { flag = "--heap", default = "256MiB", unit = "size" }
interval = { flag = "--interval", default = 100000 }
pending_max = { flag = "--pending-max", default = 4096 }
read_mode = { flag = "--read-mode", default = "log", unit = "log" }
trailing = { flag = "--trailing", default = 10000 }
)";

class PlanValues : public ::testing::Test {
 protected:
  PlanValues() { std::ofstream(file()) << kDefinition; }

  [[nodiscard]] Result<Plan> planned(Words words) const {
    if (std::ranges::count(words, "--profile") == 0) {
      words.insert(words.end(), {"--profile", "kv"});
    }
    return plan_words(file(), words, kHere);
  }

  [[nodiscard]] std::string error(const Words& words) const {
    const auto plan = planned(words);
    return plan ? "" : plan.error();
  }

 private:
  [[nodiscard]] std::string file() const { return directory_.path() / "lib.toml"; }

  TemporaryDirectory directory_ = TemporaryDirectory::create("raftperf-values-").value();
};

using Knobs = std::map<std::string, std::string>;

TEST_F(PlanValues, RefusesAPayloadAboveTheLibrarysLimitAndNamesTheKnob) {
  EXPECT_EQ(error({"--value-size", "2097052"}), "");
  EXPECT_EQ(error({"--value-size", "2097053"}),
            "--value-size 2097053: lib takes at most 2,097,052 bytes under these settings; raise "
            "its limit with --set buffer=32MiB");
  EXPECT_EQ(error({"--value-size", "2097053", "--set", "buffer=32MiB"}), "");
  EXPECT_NE(error({"--value-size", "2097053", "--profile", "uniform"}), "");
  EXPECT_TRUE(
      error({"--state-size", "1MiB", "--set", "buffer=64KiB"}).starts_with("--state-size: "));
  EXPECT_EQ(error({"--value-size", "16MiB", "--set", "buffer=1GiB"}),
            "--value-size 16777216: lib takes at most 16,777,116 bytes, which no setting raises");
}

TEST_F(PlanValues, RefusesAStoreThatNoSnapshotHolds) {
  EXPECT_EQ(planned({"--value-size", "1MiB", "--keys", "2049", "--reads", "1%"}).code(),
            ErrorCode::kInvalid);
  // A hundred writes cannot fill it.
  EXPECT_EQ(error({"--value-size", "1MiB", "--keys", "2049", "--rate", "10", "--warmup", "0",
                   "--measure", "10s"}),
            "");
}

TEST_F(PlanValues, RefusesAReadModeThatTheLibraryLacks) {
  EXPECT_EQ(error({"--set", "read_mode=log"}), "");
  EXPECT_EQ(planned({"--set", "read_mode=lease"}).code(), ErrorCode::kInvalid);
}

TEST_F(PlanValues, SmallValuesKeepTheRulesOfAComparison) {
  EXPECT_EQ(planned({})->start.knobs, Knobs());
  Knobs knobs = planned({"--value-size", "4KiB", "--rate", "100"})->start.knobs;
  knobs.erase("heap");
  EXPECT_EQ(knobs, Knobs());
  EXPECT_EQ(planned({"--value-size", "1MiB", "--profile", "uniform"})->start.knobs, Knobs());
}

TEST_F(PlanValues, LargeValuesLowerTheKnobsThatCountEntries) {
  const Knobs knobs = planned({"--value-size", "1MiB", "--rate", "100"})->start.knobs;
  EXPECT_EQ(knobs.at("interval"), "400");
  EXPECT_EQ(knobs.at("trailing"), "40");
  EXPECT_EQ(knobs.at("pending_max"), "256");
  EXPECT_EQ(planned({"--value-size", "1MiB", "--keys", "1000"})->start.knobs.at("interval"),
            "1000");
  EXPECT_EQ(planned({"--value-size", "1MiB", "--set", "interval=7000"})->start.knobs.at("interval"),
            "7000");
}

TEST_F(PlanValues, ThreeNodesNeedRoomForTheirValuesLogsAndSnapshots) {
  const auto plan = planned({"--value-size", "1MiB", "--keys", "1000", "--reads", "50%"});
  EXPECT_EQ(plan->node_bytes.state / kMiB, 1000U);
  EXPECT_EQ(plan->node_bytes.log / kMiB, 1100U);
  // Each has 2,100 MiB in its process and 3,100 MiB on tmpfs.
  EXPECT_TRUE(check_room_here(*plan, {{"memory", 15'700 * kMiB}}).ok());
  EXPECT_FALSE(check_room_here(*plan, {{"memory", 15'500 * kMiB}}).ok());
}

TEST_F(PlanValues, AnOpenLoopNeedsRoomOnlyForWhatItWrites) {
  const auto plan = planned({"--profile", "uniform", "--value-size", "1MiB", "--rate", "10",
                             "--warmup", "1s", "--measure", "2s"});
  EXPECT_EQ(plan->node_bytes.state, 0U);
  EXPECT_EQ(plan->node_bytes.log, 30 * kMiB);
}

}  // namespace
}  // namespace raftperf::run::planning
