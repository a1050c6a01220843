// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include <fstream>

#include "base/temporary_directory.h"
#include "plan/configuration.h"
#include "plan/plan_for_test.h"

namespace raftperf::run::planning {
namespace {

class PlanGroups : public ::testing::Test {
 protected:
  [[nodiscard]] Result<Plan> planned(const Words& words, const std::string& base = "ratis") const {
    const std::string file = directory_.path() / "lib.toml";
    std::ofstream(file) << "executable = '/bin/true'\nextends = '" << base << "'\n";
    return plan_words(file, words, kHere);
  }

  [[nodiscard]] std::string error(const Words& words, const std::string& base = "ratis") const {
    const auto plan = planned(words, base);
    return plan ? "" : plan.error();
  }

 private:
  TemporaryDirectory directory_ = TemporaryDirectory::create("raftperf-groups-").value();
};

TEST_F(PlanGroups, SeveralGroupsGetTheLedgerAndTheDefinitionsDefaults) {
  const Plan plan = planned({"--groups", "101", "--active-groups", "4"}).value();
  EXPECT_EQ(plan.profile, "uniform");
  EXPECT_EQ(plan.status_protocol.active_groups, 4U);
  EXPECT_GE(parse_size(plan.start.knobs.at("heap")).value(), parse_size("2224MiB").value());
  EXPECT_EQ(planned({"--groups", "2"}, "hashicorp-raft")->start.knobs.at("segment_size"), "2MiB");
  EXPECT_EQ(planned({"--groups", "2", "--set", "segment_size=1MiB"}, "hashicorp-raft")
                ->start.knobs.at("segment_size"),
            "1MiB");
  EXPECT_EQ(planned({"--groups", "2"}, "braft")->protocol, "wire");
  EXPECT_EQ(planned({"--active-groups", "16"})->groups.count, 16U);
}

TEST_F(PlanGroups, EachCountIsAConfigurationOfItsOwn) {
  const auto conditions = [this](const Words& words) {
    return expected_conditions(planned(words, "dragonboat").value());
  };
  EXPECT_NE(conditions({"--groups", "2"}), conditions({"--groups", "3"}));
  EXPECT_NE(conditions({"--groups", "3"}), conditions({"--groups", "3", "--active-groups", "2"}));
}

TEST_F(PlanGroups, WhatCannotWorkIsRefusedWithTheReason) {
  EXPECT_TRUE(
      error({"--groups", "2"}, "raft-rs")
          .starts_with("--groups: lib runs only one Raft group: the library has no scheduler"));
  EXPECT_EQ(error({"--groups", "2", "--active-groups", "3"}),
            "--active-groups 3: is more than the 2 of --groups");
  EXPECT_TRUE(error({"--groups", "2", "--profile", "native"}, "braft")
                  .ends_with("use --profile uniform or kv"));
  EXPECT_TRUE(error({"--sync-concurrency", "2"}).starts_with("--sync-concurrency: "));
  for (const char* fault : {"replace-follower@1s", "rolling-restart@1s", "slow-apply-leader:1ms@1s",
                            "power-loss@1s", "disk-full-leader@1s+1s"}) {
    EXPECT_NE(
        error({"--groups", "2", "--fault", fault}).find("cannot be used with --groups, because"),
        std::string::npos)
        << fault;
  }
  EXPECT_EQ(error({"--groups", "2", "--fault", "kill-leader@1s+1s,transfer-leader@4s"}), "");
}

TEST_F(PlanGroups, TheDiskHasALimitByDefaultOnlyWithSeveralGroups) {
  const auto single = planned({"--sync-time", "1ms"});
  if (!single) {
    GTEST_SKIP() << single.error();
  }
  EXPECT_EQ(single->faults.sync_concurrency, 0U);
  EXPECT_EQ(planned({"--sync-time", "1ms", "--groups", "2"})->faults.sync_concurrency, 3U);
  EXPECT_EQ(planned({"--sync-time", "1ms", "--groups", "2", "--sync-concurrency", "0"})
                ->faults.sync_concurrency,
            0U);
}

}  // namespace
}  // namespace raftperf::run::planning
