// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "kubernetes/workload/model.h"
#include "measure/quota_guard.h"
#include "plan/run_keys.h"

namespace raftperf::run {
namespace {

TEST(RunKeys, EachRunGetsItsOwnPrefix) {
  drivers::DriverConfig first;
  first.settings["request"] = R"("raftperf/a" "raftperf/b")";
  drivers::DriverConfig second = first;
  EXPECT_EQ(assign_key_prefix("none", "raftperf", first), "");
  const std::string prefix = assign_key_prefix("etcd", "raftperf/", first);
  EXPECT_EQ(prefix.size(), 18U) << prefix;
  EXPECT_EQ(first.settings["request"], '"' + prefix + "a\" \"" + prefix + "b\"");
  EXPECT_NE(assign_key_prefix("etcd", "raftperf", second), prefix);
}

TEST(RunKeys, RootsArePlainPaths) {
  for (const char* root : {"a", "/team/bench-1.x/"}) {
    EXPECT_TRUE(check_key_root(root).ok()) << root;
  }
  for (const char* root : {"", "/", "a//b", "a/../b", "a\"b", "{key}", "a\nb"}) {
    EXPECT_EQ(check_key_root(root).code(), ErrorCode::kInvalid) << root;
  }
}

TEST(QuotaGuard, LeavesAQuarterOfTheQuota) {
  const cluster::Storage half{.bytes = 500, .quota_bytes = 1000};
  EXPECT_TRUE(check_room(half, {.in_flight = 49, .planned = 200}).ok());
  EXPECT_EQ(check_room(half, {.in_flight = 50, .planned = 200}).code(), ErrorCode::kUnsupported);
}

TEST(QuotaGuard, CountsWholePagesAndNamesTheMember) {
  RunPlan plan;
  plan.workload.mix = load::KubernetesModel{.pod_bytes = 2048}.mix(155);  // etcd stores 26 MiB.
  const auto room = check_room({.quota_bytes = 32U << 20U, .member = "node1 (a:1)"},
                               {.preload = estimate_growth(plan, 18).preload});
  ASSERT_FALSE(room.ok());
  for (const char* part : {"the database of node1 (a:1)", "the number of nodes"}) {
    EXPECT_NE(room.error().find(part), std::string::npos) << room.error();
  }
}

TEST(QuotaGuard, ForecastCoversTheDeletionOfTheKeys) {
  SizeForecast forecast({.per_deletion = 2, .keys = 150});
  forecast.add({.at_s = 0, .bytes = 1000, .commit_index = 7});
  forecast.add({.at_s = 1, .bytes = 1000, .commit_index = 107});
  EXPECT_DOUBLE_EQ(forecast.bytes_at(1), 1200);
  forecast.add({.at_s = 2, .bytes = 1000, .commit_index = 907});
  EXPECT_DOUBLE_EQ(forecast.bytes_at(2), 1300);
}

TEST(QuotaGuard, ForecastCoversWritesThatTheSizeLacks) {
  SizeForecast forecast({.per_write = 10, .in_flight = 5});
  forecast.add({.at_s = 0, .bytes = 1000, .commit_index = 7, .applied_index = 7});
  EXPECT_DOUBLE_EQ(forecast.bytes_at(0), 1005);
  forecast.add({.at_s = 1, .bytes = 1000, .commit_index = 107, .applied_index = 107});
  EXPECT_DOUBLE_EQ(forecast.bytes_at(1), 2005);
  EXPECT_DOUBLE_EQ(forecast.bytes_at(3), 4005) << "growth continues while no node responds";
  forecast.add({.at_s = 4, .bytes = 1800, .commit_index = 107, .applied_index = 107});
  EXPECT_DOUBLE_EQ(forecast.bytes_at(4), 1805);
}

}  // namespace
}  // namespace raftperf::run
