// SPDX-License-Identifier: Apache-2.0
#include "plan/plan_for_test.h"

namespace raftperf::run::planning {
namespace {

TEST(PlanObjects, APageHoldsAsManyPodsAsAnApiServerAsksFor) {
  const load::Mix mix = plan("etcd", {"--workload", "kubernetes:500"}).value().load.workload.mix;
  EXPECT_GE(mix.page_bytes_max / load::listed_bytes(10 * 1024), 10'000U);
}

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

TEST(PlanObjects, TheModelHasThreeApiServersThatListInTurn) {
  const Plan planned =
      plan("etcd", {"--workload", "kubernetes:480", "--warmup", "10s", "--measure", "15m"}).value();
  const load::Mix& mix = planned.load.workload.mix;
  EXPECT_EQ(mix.watchers_per_group, 3U);
  EXPECT_EQ(mix.lists_at, 100U * (10 + 125));
  EXPECT_EQ(mix.lists_every, 100U * 125);
  EXPECT_EQ(recorded("etcd", "p99", {"--workload", "kubernetes:480"}), "150ms by system");
}

TEST(PlanObjects, TheAssumptionsAreThoseOfThePlan) {
  const auto assumptions = [](const Words& words) {
    return plan("etcd", words).value().objects.model.value().assumptions;
  };
  EXPECT_EQ(assumptions({"--workload", "kubernetes:50", "--preload-history", "2m"}),
            "30 pods per node, of 10,240 B and replaced every 60 min; 3 API servers, each listing "
            "every 375 s; 2 min of history; raftperf does not compact this cluster");
  EXPECT_TRUE(assumptions({"--workload", "kubernetes", "--api-servers", "1"})
                  .ends_with("1 API server; no history; raftperf does not compact this cluster"));
}

TEST(PlanObjects, ASmallClusterGetsAWindowThatCanBeJudged) {
  EXPECT_GE(plan("etcd", {"--workload", "kubernetes:10"}).value().load.schedule.measure,
            std::chrono::seconds(72));
  EXPECT_EQ(recorded("etcd", "measure", {"--workload", "kubernetes:500"}),
            recorded("etcd", "measure"));
}

TEST(PlanObjects, ZeroWatchersAreNone) {
  EXPECT_FALSE(plan("etcd", {"--watchers", "0"}).value().objects.has_watchers({}));
  EXPECT_EQ(error_of("libraft", {"--watchers", "0"}), "");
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
      {"etcd",
       {"--workload", "kubernetes:100000", "--pods-per-node", "1000", "--pod-lifetime", "1s"},
       "more than 20,000,000 objects"},
      {"etcd",
       {"--workload", "kubernetes:10", "--measure", "30s"},
       "too few to be judged; use --measure"},
      {"etcd",
       {"--workload", "kubernetes:1000", "--page-size", "0"},
       "--page-size from 1 to 25575"},
      {"etcd", {"--api-servers", "2"}, "needs --workload kubernetes"},
      {"etcd", {"--page-size", "9"}, "needs `list` in --mix"},
      {"etcd", {"--mix", "update", "--lease-ttl", "5s"}, "needs `lease` in --mix"},
      {"etcd", {"--mix", "lease", "--lease-ttl", "2500ms"}, "whole seconds"},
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
      {"libraft", {"--state-size", "1GiB"}, "at most 500MiB"},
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
