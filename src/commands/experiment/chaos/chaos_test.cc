// SPDX-License-Identifier: Apache-2.0
#include "experiment/chaos/chaos.h"

#include <gtest/gtest.h>

#include "config/system_descriptor.h"
#include "experiment/simulation_for_test.h"
#include "load/history.h"

namespace raftperf::experiment {
namespace {

using run::HistoryCheck;

class ChaosCheck : public ExperimentTest {
 protected:
  /// The plan for a system whose profile has these further lines.
  SweepSchedule plan_with(const std::string& profile) {
    std::filesystem::permissions(write("raftperf-linearizability", ""),
                                 std::filesystem::perms::owner_all);
    std::string text = read_file(describe("mine")).value();
    const std::string heading = "[profiles.native]\n";
    text.insert(text.find(heading) + heading.size(), profile);
    return plan_chaos({write("description.toml", text)}, options_, place_).value();
  }
};

TEST_F(ChaosCheck, IsWhatTheProfileDeclaresUnlessTheUserChooses) {
  const std::string stale = "consistency = 'linearizable-writes'\n";
  EXPECT_EQ(plan_with(stale).runs.at(0).session.load.check, HistoryCheck::kLinearizableWrites);
  ASSERT_TRUE(options_.give("check", "linearizable").ok());
  EXPECT_EQ(plan_with(stale).runs.at(0).session.load.check, HistoryCheck::kLinearizable);
}

TEST_F(ChaosCheck, IsThatOfEveryWriteWithoutReads) {
  ASSERT_TRUE(options_.give("profile", "uniform").ok());
  const SweepSchedule plan = plan_with("");
  EXPECT_EQ(plan.runs.at(0).session.load.check, HistoryCheck::kWrites);
  ASSERT_FALSE(plan.left_out.empty());
  EXPECT_EQ(plan.left_out.back().reason, "profile uniform has no reads");
}

TEST_F(ChaosCheck, TakesTheRateOfAKubernetesCluster) {
  ASSERT_TRUE(options_.give("workload", "kubernetes:96").ok());
  std::filesystem::permissions(write("etcd", ""), std::filesystem::perms::owner_all);
  const auto plan = plan_chaos({"etcd"}, options_, place_);
  ASSERT_TRUE(plan.ok()) << plan.error();
  const run::Plan& first = plan->runs.at(0).session;
  EXPECT_EQ(first.load.schedule.rate.per_second(), 20);
  EXPECT_EQ(first.objects.history, std::chrono::minutes(10));
}

TEST_F(ChaosCheck, SeesOperationsThatOverlap) {
  const SweepSchedule plan = plan_with("");
  ASSERT_FALSE(plan.runs.empty());
  for (const SweepRun& each : plan.runs) {
    EXPECT_GE(each.session.load.schedule.burst, load::History::kConcurrentPerKey);
  }
}

TEST_F(ChaosCheck, GivesOnlyTheRollingRestartALongerWindow) {
  std::map<std::string, load::Duration> windows;
  const SweepSchedule plan = plan_chaos({"libraft"}, options_, place_).value();
  for (const SweepRun& each : plan.runs) {
    windows[each.session.faults.schedule.at(0).name] = each.session.load.schedule.measure;
  }
  EXPECT_EQ(windows.at("transfer-leader"), std::chrono::seconds(10));
  EXPECT_EQ(windows.at("rolling-restart"), std::chrono::seconds(16));
}

TEST_F(ChaosCheck, GivesTheTimeThatAJvmNeedsToRestartToTheSystemsBesideItToo) {
  const std::string jvm =
      write("jvm.toml", read_file(describe("mine")).value() +
                            "\n[requires.java]\ncommand = 'echo 17'\nminimum = '17'\n");
  std::map<std::string, load::Duration> windows;
  const SweepSchedule plan = plan_chaos({"libraft", jvm}, options_, place_).value();
  for (const SweepRun& each : plan.runs) {
    if (each.session.faults.schedule.at(0).name == "rolling-restart") {
      windows[each.planned.point.system] = each.session.load.schedule.measure;
    }
  }
  EXPECT_EQ(windows.at("libraft"), std::chrono::seconds(34));
  EXPECT_EQ(windows.at("mine"), std::chrono::seconds(34));
}

TEST_F(ChaosCheck, OffersAShareOfTheThroughputAndKeepsTheBacklog) {
  ASSERT_TRUE(options_.give("fault", "kill-leader@2s").ok());
  std::filesystem::permissions(write("raftperf-linearizability", ""),
                               std::filesystem::perms::owner_all);
  const auto first = plan_throughputs({"libraft"}, options_, place_);
  ASSERT_TRUE(first.ok()) << first.error();
  ASSERT_EQ(first->runs.size(), 1U);
  EXPECT_EQ(first->runs[0].session.load.mode, load::LoadMode::kClosed);
  EXPECT_TRUE(first->runs[0].session.faults.schedule.empty());
  EXPECT_EQ(rates_at(0.3, *first, {}).code(), ErrorCode::kInvalid);

  analysis::SweepRow row;
  row.folder = first->runs[0].planned.point.name();
  row.achieved_per_s = 123'456;
  const SweepSchedule plan =
      plan_chaos({"libraft"}, options_, place_, "chaos", rates_at(0.3, *first, {row}).value())
          .value();
  EXPECT_EQ(plan.runs.size(), 3U);
  EXPECT_EQ(plan.runs.at(0).session.load.schedule.rate.per_second(), 37'000);
  EXPECT_EQ(plan.runs.at(0).session.load.outstanding, 10 * 37'000U);
  EXPECT_EQ(plan.runs[0].session.load.workload.read_percent,
            first->runs[0].session.load.workload.read_percent);
  row.rig = RigStatus::kInvalid;
  EXPECT_EQ(rates_at(0.3, *first, {row}).code(), ErrorCode::kInvalid);
}

TEST(ShippedProfiles, DeclareReadsThatMayBeStale) {
  const auto consistency = [](const char* system, const char* profile) {
    return cluster::find_system(".", system).value().profiles.at(profile).consistency;
  };
  EXPECT_EQ(consistency("etcd", "native"), "linearizable");
  EXPECT_EQ(consistency("etcd", "serializable"), "linearizable-writes");
  EXPECT_EQ(consistency("consul", "native"), "linearizable");
  EXPECT_EQ(consistency("consul", "stale"), "linearizable-writes");
  for (const char* profile : {"native", "uniform", "versioned"}) {
    EXPECT_EQ(consistency("zookeeper", profile), "linearizable-writes");
  }
}

TEST_F(ChaosCheck, GivesAllSystemsTheSameTimeToRecover) {
  ASSERT_TRUE(options_.give("on", "fleet").ok());
  place_.is_dry_run = true;
  const SweepSchedule plan = plan_chaos({"raft-rs", "ratis"}, options_, place_).value();
  std::map<std::string, load::Duration> windows;
  for (const SweepRun& each : plan.runs) {
    const load::Duration own = each.session.load.schedule.measure;
    EXPECT_EQ(windows.emplace(each.session.faults.schedule.at(0).name, own).first->second, own);
  }
  EXPECT_EQ(windows.at("kill-leader"), std::chrono::seconds(30));
}

}  // namespace
}  // namespace raftperf::experiment
