// SPDX-License-Identifier: Apache-2.0
#include "experiment/search/search_plan.h"

#include <gtest/gtest.h>

#include "experiment/simulation_for_test.h"

namespace raftperf::experiment {
namespace {

class SearchInNodes : public ExperimentTest {
 protected:
  SearchPlan plan_for(const std::string& workload) {
    EXPECT_TRUE(options_.give("workload", workload).ok());
    EXPECT_TRUE(options_.give("executable", "/bin/true").ok());
    return plan_search("etcd", options_, {.target = {}, .within = std::chrono::minutes(20)}, place_)
        .value();
  }

  run::Plan trial_at(const SearchPlan& plan, double rate_per_s) {
    return plan
        .run_of({.rate_per_s = rate_per_s, .measure_s = plan.search.short_s}, ClusterState::kWarm,
                {}, place_)
        .value()
        .session;
  }
};

using SearchProfile = ExperimentTest;

TEST_F(SearchProfile, GivesWayToALoadThatNeedsKeys) {
  options_.replace("profile", "uniform");
  const auto profile_of = [this](const char* system) {
    return plan_search(system, options_, {.target = {}, .within = std::chrono::minutes(3)}, place_)
        .value()
        .options.text("profile");
  };
  EXPECT_EQ(profile_of("sim"), "native");
  ASSERT_TRUE(options_.give("executable", "/bin/true").ok());
  EXPECT_EQ(profile_of("libraft"), "uniform");
  ASSERT_TRUE(options_.give("reads", "50%").ok());
  EXPECT_EQ(profile_of("libraft"), "kv");
  EXPECT_EQ(profile_of("etcd"), "uniform");
}

TEST_F(SearchInNodes, ReachesThoseThatWereAskedForOnANewCluster) {
  const SearchPlan plan = plan_for("kubernetes:1000");
  const run::Plan highest = trial_at(plan, plan.search.highest_per_s);
  EXPECT_EQ(highest.objects.model.value().nodes, 1003U);
  EXPECT_FALSE(highest.reuses_nodes);
}

TEST_F(SearchInNodes, EndsAtTheLargestClusterThatTheMachineHolds) {
  SearchPlan plan = plan_for("kubernetes");
  EXPECT_EQ(fit_into({{"memory", 1ULL << 40U}}, plan, place_), "");
  const run::FreeBytes free{{"memory", 8ULL << 30U}};
  EXPECT_TRUE(fit_into(free, plan, place_).starts_with("the search ends at"));
  EXPECT_TRUE(check_room_here(trial_at(plan, plan.search.highest_per_s), free).ok());
  EXPECT_EQ(check_room_here(trial_at(plan, 1.2 * plan.search.highest_per_s), free).code(),
            ErrorCode::kUnsupported);
}

TEST_F(SearchInNodes, GivesASmallClusterEnoughOperations) {
  const SearchPlan plan = plan_for("kubernetes:30");
  EXPECT_GE(lowest_rate(plan.search) * plan.search.short_s, 150);
}

TEST_F(SearchInNodes, BeginsWithASmallCluster) {
  const SearchPlan plan = plan_for("kubernetes");
  std::vector<analysis::SweepRow> rows(1);
  rows[0].achieved_per_s = 9000;
  const TrialRequest first = saturating_trial(rows, plan.search).value();
  EXPECT_LT(trial_at(plan, first.rate_per_s).objects.model.value().nodes, 400U);
}

}  // namespace
}  // namespace raftperf::experiment
