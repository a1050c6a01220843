// SPDX-License-Identifier: Apache-2.0
#include "plan/plan_conditions.h"

#include <gtest/gtest.h>

namespace raftperf::run {
namespace {

TEST(Conditions, ADeploymentGivesDefaultsThatTheUserCanOverride) {
  Options options;
  ASSERT_TRUE(options.give("deployment", "regions"));
  ASSERT_TRUE(options.give("sync-time", "5ms"));
  plan_deployment(options);
  EXPECT_EQ(options.text("rtt"), "30ms");
  EXPECT_EQ(options.text("sync-time"), "5ms");
  EXPECT_EQ(prefix_of_condition(options, "rtt"), "--deployment 'regions': ");
}

TEST(Conditions, ASyncTimeSelectsTheSyncedPathOverLogsInMemory) {
  Options options;
  auto aeron = cluster::find_system(".", "aeron").value();
  select_synced_path(options, aeron);
  EXPECT_EQ(aeron.durability.at("memory").arguments.back(), "0");
  ASSERT_TRUE(options.give("sync-time", "1ms"));
  select_synced_path(options, aeron);
  EXPECT_EQ(aeron.durability.at("memory").arguments, aeron.durability.at("fsync").arguments);
  EXPECT_EQ(aeron.durability.at("memory").medium, cluster::DataMedium::kTmpfs);
  auto etcd = cluster::find_system(".", "etcd").value();
  select_synced_path(options, etcd);
  EXPECT_EQ(etcd.default_durability, "memory");
}

TEST(Conditions, ASyncTimeIsRefusedWhereItCannotHold) {
  const auto error_of = [](const char* time, const Plan& given) {
    Options options;
    Plan plan = given;
    EXPECT_TRUE(options.give("sync-time", time));
    const auto planned = plan_sync_time(options, plan);
    return planned ? "" : planned.error();
  };
  for (const char* time : {"fast", "10us", "3s", "-1ms"}) {
    EXPECT_TRUE(error_of(time, Plan()).ends_with("(example: 1ms)")) << time;
  }
  EXPECT_TRUE(error_of("1ms", Plan()).ends_with("omit --nodes"));
  Plan plan;
  plan.starts_nodes = true;
  plan.servers = cluster::find_system(".", "libraft").value();
  plan.start.knobs = {{"election_timeout", "300ms"}, {"heartbeat", "30ms"}};
  EXPECT_NE(error_of("1", plan).find("election timeout of 300ms"), std::string::npos);
}

}  // namespace
}  // namespace raftperf::run
