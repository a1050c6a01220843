// SPDX-License-Identifier: Apache-2.0
#include "plan/plan_for_test.h"

namespace raftperf::run::planning {
namespace {

TEST(PlanObjects, NodesAndRateFollowFromEachOther) {
  const auto by_nodes = plan("etcd", {"--workload", "kubernetes:500"});
  ASSERT_TRUE(by_nodes) << by_nodes.error();
  EXPECT_EQ(by_nodes->load.workload.mix.groups[2].objects, 15'000U);
  const std::string rate = std::to_string(by_nodes->load.schedule.rate.per_second());
  EXPECT_EQ(plan("etcd", {"--workload", "kubernetes", "--rate", rate})->objects.model->nodes, 500U);
}

TEST(PlanObjects, NeverCompactsAClusterOfTheUser) {
  EXPECT_EQ(plan("etcd", {"--workload", "kubernetes:5"})->objects.compact_every.count(), 0);
}

TEST(PlanObjects, KnowsTheLoadsOfCheckPerf) {
  for (const auto& [size, rate] :
       {std::pair("", 150), {":m", 1000}, {":l", 8000}, {":xl", 15000}}) {
    const RunPlan load = plan("etcd", {"--workload", std::string("check-perf") + size})->load;
    EXPECT_EQ(load.schedule.rate.per_second(), rate);
    EXPECT_EQ(load.schedule.measure, std::chrono::seconds(60));
    EXPECT_EQ(load.workload.key_size + load.workload.value_size, 256U + 1024U);
  }
}

TEST(PlanObjects, RefusesWhatItCannotDoInOneLine) {
  const std::vector<std::tuple<std::string, Words, std::string>> cases{
      {"etcd", {"--workload", "kubernets"}, "kubernetes"},
      {"etcd", {"--workload", "kubernetes:0"}, "example: kubernetes:500"},
      {"etcd", {"--workload", "kubernetes:5", "--rate", "9"}, "sets the rate"},
      {"etcd", {"--workload", "kubernetes:5", "--check", "linearizable"}, "omit --"},
      {"etcd", {"--workload", "check-perf:xxl"}, "s, m, l or xl"},
      {"etcd", {"--pods-per-node", "3"}, "needs --workload kubernetes"},
      {"etcd", {"--mix", "updaet=1"}, "is not one of"},
      {"etcd", {"--mix", "update=1,"}, "is not one of"},
      {"etcd", {"--mix", "update=nan"}, "one weight above 0"},
      {"etcd", {"--mix", "delete=2,create=1"}, "run out of objects"},
      {"etcd", {"--mix", "get", "--watchers", "1"}, "only reads"},
      {"etcd", {"--watch-from", "oldest"}, "needs --watchers"},
      {"etcd", {"--p99-of", "watch=1s"}, "add --watchers"},
      {"etcd", {"--watchers", "1", "--p99-of", "watch=1"}, "with a unit"},
      {"etcd", {"--compact-every", "1s"}, "only a cluster that it started"},
      {"etcd", {"--key-root", "/registry/pods"}, "Kubernetes keeps"},
      {"etcd", {"--fault", "replace-leader:now@1s"}, "only `transfer`"},
      {"libraft", {"--watchers", "1"}, "needs etcd's API"},
      {"libraft", {"--state-size", "1GiB"}, "stores no values"},
      {"openraft", {"--state-size", "1GiB"}, "could not delete it"},
  };
  for (const auto& [system, words, reason] : cases) {
    const std::string error = error_of(system, words);
    EXPECT_NE(error.find(reason), std::string::npos)
        << words[0] << ' ' << words[1] << ": " << error;
    EXPECT_EQ(error.find('\n'), std::string::npos) << error;
  }
}

}  // namespace
}  // namespace raftperf::run::planning
