// SPDX-License-Identifier: Apache-2.0
#include "experiment/bench/bench.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "analysis/findings.h"
#include "experiment/search/strategy.h"
#include "experiment/simulation_for_test.h"

namespace raftperf::experiment {
namespace {

class Search : public ExperimentTest {
 protected:
  Search() { options_.replace("warmup", "auto"); }

  ExitStatus search() {
    const SearchPlan plan = plan_search("libraft", options_, goal_, place_).value();
    return conclusion_of(run_search(plan, context_, results_).statements).status;
  }

  ExitStatus bench(const std::vector<std::string>& systems) {
    const auto plans = plan_bench(systems, options_, goal_, place_);
    EXPECT_TRUE(plans.ok()) << plans.error();
    return plans ? conclusion_of(run_bench(*plans, context_, results_, problems_)).status : kUsage;
  }

  void expect_capacity_of(const std::string& system) {
    auto rows = results_.rows();
    std::erase_if(rows, [&](const auto& row) { return row.system != system; });
    const auto found = analysis::capacity_of(rows, goal_.target).passing_per_s;
    EXPECT_LE(found, measurer_.capacity_per_s.at(system));
    EXPECT_GE(found, 0.9 * measurer_.capacity_per_s.at(system));
  }

  void on_third_trial(const std::function<void(record::RunRecord&)>& change) {
    measurer_.change = [this, change](const run::Plan& /*plan*/, run::SessionResult& result) {
      if (measurer_.plans.size() == 3) {
        change(result.record);
      }
    };
  }

  void expect_new_cluster_after_third_trial(const std::string& reason, ExitStatus status = kDone) {
    ASSERT_EQ(search(), status) << notices_;
    EXPECT_EQ(notices_, "libraft: " + reason + "; continuing on a new cluster\n");
    EXPECT_EQ(measurer_.cluster_of_run.at(2), 1);
    EXPECT_EQ(measurer_.cluster_of_run.at(3), 2);
    EXPECT_EQ(measurer_.clusters, 2);
    EXPECT_TRUE(measurer_.plans.at(3).auto_warmup);
    expect_capacity_of("libraft");
  }

  SearchGoal goal_{.target = {.p99_max_ns = 10'000'000}, .within = 2min, .precision = 0.1};
  Problems problems_;
};

TEST_F(Search, OnAFleetOnlyMeasuringUsesUpTheBudget) {
  ASSERT_TRUE(options_.give("on", "fleet").ok());
  place_.is_dry_run = true;
  context_.now = [this, now = context_.now] { return now() + 20s * std::ssize(measurer_.plans); };
  ASSERT_EQ(search(), kDone) << notices_;
  expect_capacity_of("libraft");
  EXPECT_GT(measurer_.plans.front().start.limit, 22s * std::ssize(measurer_.plans));
}

TEST_F(Search, FindsTheCapacityOnOneClusterAndStopsIt) {
  ASSERT_EQ(search(), kDone) << notices_;
  expect_capacity_of("libraft");
  EXPECT_EQ(measurer_.clusters, 1);
  EXPECT_EQ(std::ranges::count_if(measurer_.plans, &run::Plan::auto_warmup), 1);
  EXPECT_FALSE(measurer_.is_running());
}

TEST_F(Search, GivesTheCommandThatChecksItsRate) {
  options_.replace("profile", "uniform");
  ASSERT_TRUE(options_.give("threads", "50").ok() && options_.give("set", "batch_max=8").ok());
  ASSERT_EQ(search(), kDone) << notices_;
  const auto rows = sweep::read_rows_of(results_.path()).value();
  const analysis::HeldRate held = analysis::capacity_of(rows, goal_.target).held.value();
  EXPECT_NEAR(held.rate_per_s, 0.85 * 20'000, 500);
  EXPECT_EQ(held.command,
            fmt::format("raftperf run libraft --set batch_max=8 --p99 10ms --profile uniform "
                        "--max-inflight {} --warmup auto --measure 60s --rate {}",
                        held.max_inflight.value(), held.rate_per_s));
}

TEST_F(Search, WarmsAJvmAgainAfterItsFirstSaturationAndNotAfterAPause) {
  measurer_.change = [this](const run::Plan& plan, run::SessionResult& result) {
    if (plan.auto_warmup) {
      result.record.auto_warmup = {.status = "settled", .length_s = 60};
    }
    if (measurer_.plans.size() == 1) {
      result.record.load.status = LoadStatus::kOverloaded;
    }
  };
  ASSERT_EQ(search(), kDone) << notices_;
  const auto rows = results_.rows();
  const auto saturated = std::ranges::find_if(
      rows, [&](const auto& row) { return analysis::judge_trial(row, goal_.target).saturated(); });
  ASSERT_NE(saturated, rows.end());
  EXPECT_TRUE(
      measurer_.plans.at(static_cast<std::size_t>(saturated - rows.begin()) + 1).auto_warmup);
  EXPECT_EQ(std::ranges::count_if(measurer_.plans, &run::Plan::auto_warmup), 2);
}

TEST_F(Search, DoesNotRepeatAWarmupThatDidNotSettle) {
  measurer_.change = [](const run::Plan& plan, run::SessionResult& result) {
    if (plan.auto_warmup) {
      result.record.auto_warmup = {.status = "unsettled", .length_s = 120};
    }
  };
  ASSERT_EQ(search(), kDone) << notices_;
  expect_capacity_of("libraft");
  EXPECT_EQ(std::ranges::count_if(measurer_.plans, &run::Plan::auto_warmup), 1);
}

TEST_F(Search, OnlyAJvmGetsMoreTimeAndASecondWarmup) {
  measurer_.change = [this](const run::Plan& plan, run::SessionResult& result) {
    if (plan.auto_warmup) {
      measurer_.now += 30s;
      result.record.auto_warmup = {.status = "settled", .length_s = 30};
    }
  };
  const std::string jvm = write("mine.toml", R"(extends = "libraft"
[requires.java]
command = "java -version")");
  const auto spent = [this](const std::string& system) {
    SearchPlan plan = plan_search(system, options_, goal_, place_).value();
    plan.is_bench = true;
    const auto start = measurer_.now;
    const load::Duration left = run_search(plan, context_, results_).time_left;
    return measurer_.now - start + left;
  };
  EXPECT_LE(spent("libraft"), goal_.within);
  EXPECT_EQ(std::ranges::count_if(measurer_.plans, &run::Plan::auto_warmup), 1);
  EXPECT_GT(spent(jvm), goal_.within + 40s);
  EXPECT_EQ(std::ranges::count_if(measurer_.plans, &run::Plan::auto_warmup), 3);
}

TEST_F(Search, TheWarmupOfOneReplacedJvmTakesNoTimeFromItsTrials) {
  measurer_.change = [this](const run::Plan& plan, run::SessionResult& result) {
    if (plan.auto_warmup) {
      result.record.auto_warmup = {.status = "settled", .length_s = 300};
    }
    if (measurer_.plans.size() == 3 || measurer_.plans.size() == 5) {
      headroom_.free_bytes["memory"] /= 3;
    }
  };
  SearchPlan plan = plan_search("libraft", options_, goal_, place_).value();
  plan.is_bench = true;
  const auto start = measurer_.now;
  const load::Duration left = run_search(plan, context_, results_).time_left;
  EXPECT_EQ(measurer_.clusters, 3);
  const auto granted = measurer_.now - start + left;
  EXPECT_GT(granted, goal_.within + 500s);
  EXPECT_LE(granted, goal_.within + 900s);
}

TEST_F(Search, EveryShippedSystemInJavaCountsAsAJvm) {
  for (const char* name : {"aeron", "ratis", "sofajraft", "zookeeper"}) {
    EXPECT_TRUE(runs_on_jvm(cluster::find_system(place_.root, name).value())) << name;
  }
}

TEST_F(Search, ReplacesAClusterThatLostANode) {
  on_third_trial([](record::RunRecord& made) { made.findings.push_back({.code = "node_exited"}); });
  expect_new_cluster_after_third_trial("a node is down", kOverloaded);
}

TEST_F(Search, ReplacesAClusterThatStaysSlow) {
  on_third_trial([](record::RunRecord& made) { made.cluster.idle_p50_ns = 100'000'000; });
  expect_new_cluster_after_third_trial("the cluster did not drain after an overload");
}

TEST_F(Search, ReplacesAClusterThatFillsTheMemory) {
  on_third_trial([this](record::RunRecord& /*made*/) { headroom_.free_bytes["memory"] /= 3; });
  expect_new_cluster_after_third_trial("half of the free memory is used up");
}

TEST_F(Search, ReplacesAClusterThatFillsAMachineOfTheFleet) {
  measurer_.change = [this](const run::Plan& /*plan*/, run::SessionResult& result) {
    // The new cluster starts with less than half as much, and keeps it.
    const int free = measurer_.plans.size() < 3 ? 3000 : measurer_.plans.size() == 3 ? 1400 : 1000;
    const record::Json node{{"name", "node2"}, {"free_bytes", {{"shm", free}}}};
    record::Json environment;
    environment["fleet"]["machines"].push_back(node);
    result.record.environment = std::make_shared<const record::Json>(environment);
  };
  expect_new_cluster_after_third_trial("half of the free space in /dev/shm on node2 is used up");
}

TEST_F(Search, EndsAtASafetyViolationAndKeepsItsRow) {
  on_third_trial([](record::RunRecord& made) { made.safety.status = SafetyStatus::kViolated; });
  EXPECT_EQ(search(), kInvalid);
  ASSERT_EQ(results_.rows().size(), 3U);
  EXPECT_TRUE(results_.rows().back().is_violation());
}

TEST_F(Search, StopsItsClusterWhenInterrupted) {
  on_third_trial([this](record::RunRecord& /*made*/) { signals_.stop(); });
  EXPECT_EQ(search(), kInterrupted);
  EXPECT_EQ(results_.rows().size(), 2U);
  EXPECT_FALSE(measurer_.is_running());
}

TEST_F(Search, EndsWhenAccessIsRevoked) {
  on_third_trial([](record::RunRecord& made) {
    made.rig = {RigStatus::kInvalid, {{.code = "access_denied"}}};
  });
  EXPECT_EQ(search(), kNoCluster);
  EXPECT_EQ(measurer_.plans.size(), 3U);
}

TEST_F(Search, StaysWithinItsTime) {
  measurer_.overhead = 30s;
  EXPECT_EQ(search(), kInvalid);
  EXPECT_LE(measurer_.now.time_since_epoch(), goal_.within);
  EXPECT_NE(notices_.find("raise --within"), std::string::npos) << notices_;
}

TEST_F(Search, WithTimeForTwoRunsGivesALimitThatIsNotConfirmed) {
  measurer_.overhead = 16s;
  ASSERT_EQ(search(), kDone) << notices_;
  const analysis::SystemAnswer system = analysis::answer(results_.rows()).systems.at(0);
  EXPECT_LT(system.capacity.value().passes, analysis::kPassesMin);
  EXPECT_TRUE(system.rate_per_s && system.doubts.has("search_unconfirmed"));
  EXPECT_FALSE(system.capacity->held || system.rank);
}

TEST_F(Search, RetriesAFailedStartButNotARefusal) {
  fail_runs_of("libraft", run::SessionFailure::kRefused);
  EXPECT_EQ(search(), kNoCluster);
  EXPECT_EQ(measurer_.plans.size(), 1U);
  EXPECT_EQ(notices_, "libraft: permission denied\n");
  fail_runs_of("libraft", run::SessionFailure::kCluster);
  EXPECT_EQ(search(), kNoCluster);
  EXPECT_EQ(measurer_.plans.size(), 1U + 3U);
}

using Bench = Search;

TEST_F(Bench, ComparesADescriptionFileWithAShippedSystemAtACommonRate) {
  ASSERT_EQ(bench({"libraft", describe("mine"), "libraft"}), kDone) << notices_;
  expect_capacity_of("libraft");
  expect_capacity_of("mine");
  EXPECT_EQ(measurer_.clusters, 2);
  const analysis::SweepRow& last = *std::find_if(
      results_.rows().rbegin(), results_.rows().rend(),
      [](const auto& row) { return row.trial == "reference" && row.system == "mine"; });
  EXPECT_TRUE(last.folder.starts_with("mine-open-")) << last.folder;
  EXPECT_EQ(std::ranges::count_if(results_.rows(),
                                  [&](const auto& row) {
                                    return row.trial == "reference" &&
                                           row.offered_per_s == last.offered_per_s;
                                  }),
            2 * 5);
}

TEST_F(Bench, TakesTurnsWithOneClusterRunningAndEndsOnceAllArePrecise) {
  goal_.within = 3min;
  ASSERT_EQ(bench({"libraft", describe("mine")}), kDone) << notices_;
  EXPECT_GE(measurer_.freezes, 8);
  EXPECT_EQ(measurer_.crowded_runs, 0);
  EXPECT_EQ(std::ranges::count_if(measurer_.plans, &run::Plan::auto_warmup), 2);
  EXPECT_FALSE(measurer_.is_running());
  EXPECT_LT(measurer_.now.time_since_epoch(), 2 * goal_.within - 40s);
  const auto pairs =
      to_json(analysis::answer(sweep::read_rows_of(results_.path()).value()))["pairs"];
  ASSERT_EQ(pairs.size(), 1U);
  EXPECT_EQ(pairs, to_json(analysis::answer(results_.rows()))["pairs"]);
  EXPECT_EQ(pairs[0]["a"], "libraft");
  EXPECT_EQ(pairs[0]["interleaved"], true);
  for (const auto& ratio : {pairs[0], pairs[0]["max_throughput"]}) {
    EXPECT_NEAR(ratio["ratio"].get<double>(), 4, 0.2);
    EXPECT_TRUE(ratio["low"] > 3 && ratio["low"] < 4 && ratio["high"] > 4) << ratio;
  }
}

TEST_F(Bench, StopsNoClusterBeforeTheLastTrial) {
  ASSERT_EQ(bench({"libraft", describe("mine")}), kDone) << notices_;
  EXPECT_EQ(std::ranges::count(results_.rows(), "reference", &analysis::SweepRow::trial),
            2 * 2 * 5);
  EXPECT_EQ(measurer_.runs_after_a_stop, 0);
  EXPECT_FALSE(measurer_.is_running());
}

TEST_F(Bench, OrdersSystemsThatWereDisturbedAlike) {
  measurer_.change = [](const run::Plan& /*plan*/, run::SessionResult& result) {
    result.record.rig = {RigStatus::kSuspect, {{.code = "steal"}}};
  };
  ASSERT_EQ(bench({"libraft", describe("mine")}), kDone) << notices_;
  const analysis::Answer answer = analysis::answer(results_.rows());
  EXPECT_EQ(answer.systems.at(1).capacity.value().bound, analysis::Bound::kInterference);
  EXPECT_EQ(answer.systems.at(1).rank, 2U);
}

TEST_F(Bench, RepeatsATrialWithAnElectionAfterAThaw) {
  bool is_first = true;
  measurer_.change = [&](const run::Plan& /*plan*/, run::SessionResult& result) {
    result.record.cluster.leader_changes =
        measurer_.thaws() && !measurer_.is_in_slices() && std::exchange(is_first, false) ? 1 : 0;
  };
  ASSERT_EQ(bench({"libraft", describe("mine")}), kDone) << notices_;
  EXPECT_TRUE(notices_.ends_with(": an election followed the freeze; repeating the trial\n"));
  EXPECT_EQ(results_.rows().size() + 1, measurer_.plans.size());
}

TEST_F(Bench, NeverAgainFreezesASystemThatDidNotResume) {
  measurer_.change = [&](const run::Plan& plan, run::SessionResult& result) {
    if (plan.system == "mine" && measurer_.thaws()) {
      SimulatedMeasurer::fail(result.record, "stopped_serving");
    }
  };
  bench({"libraft", describe("mine")});
  EXPECT_EQ(notices_, "mine: planted; continuing on a new cluster\n");
  EXPECT_EQ(conclusion_of(analysis::answer(results_.rows()).statements).status, kOverloaded);
  EXPECT_EQ(measurer_.clusters, 3);
  expect_capacity_of("mine");
}

TEST_F(Bench, KeepsNoClusterWaitingOnceHalfOfTheMemoryIsUsed) {
  on_third_trial([this](record::RunRecord& /*made*/) { headroom_.free_bytes["memory"] /= 3; });
  ASSERT_EQ(bench({"libraft", describe("mine")}), kDone) << notices_;
  EXPECT_EQ(measurer_.freezes, 0);
  EXPECT_EQ(measurer_.crowded_runs, 0);
  const analysis::Answer answer = analysis::answer(results_.rows());
  EXPECT_FALSE(answer.pairs.at(0).interleaved);
  EXPECT_EQ(answer.systems.at(1).rank, 2U);
  EXPECT_TRUE(answer.systems[0].common && answer.systems[1].common);
}

TEST_F(Bench, StopsAFrozenClusterWhenInterrupted) {
  measurer_.change = [this](const run::Plan& plan, run::SessionResult& /*result*/) {
    if (plan.system == "mine") {
      signals_.stop();
    }
  };
  EXPECT_EQ(bench({"libraft", describe("mine")}), kInterrupted);
  EXPECT_EQ(measurer_.freezes, 1);
  EXPECT_FALSE(measurer_.is_running());
  EXPECT_TRUE(problems_.empty());
}

TEST_F(Bench, FreezesAJvmOnlyIfItKeepsItsLeader) {
  const std::string java = "\n[requires.java]\ncommand = 'java -version'\n";
  const std::string knob =
      "[knobs.max_pause]\nflag = '--max-pause'\ndefault = '0s'\nunit = 'duration'\ndescription = "
      "'pause'\n";
  const std::string mine = read_file(describe("mine")).value() + java;
  EXPECT_FALSE(plan_bench({write("plain.toml", mine), "libraft"}, options_, goal_, place_)
                   .value()[0]
                   .is_interleaved);
  ASSERT_EQ(bench({write("tolerant.toml", mine + knob), "libraft"}), kDone) << notices_;
  EXPECT_TRUE(measurer_.plans.front().start.knobs.contains("max_pause"));
  EXPECT_TRUE(analysis::answer(results_.rows()).pairs.at(0).interleaved);
}

TEST_F(Bench, MeasuresTheOtherSystemsAfterARefusal) {
  fail_runs_of("mine", run::SessionFailure::kRefused);
  EXPECT_EQ(bench({describe("mine"), "libraft"}), kNoCluster);
  EXPECT_EQ(measurer_.runs_of("mine"), 1);
  EXPECT_EQ(problems_, (Problems{{"mine", "permission denied"}}));
  expect_capacity_of("libraft");
}

TEST_F(Bench, FailsIfInterferenceLeavesNoRateWithinTheTarget) {
  measurer_.change = [](const run::Plan& plan, run::SessionResult& result) {
    if (plan.system == "mine") {
      result.record.response.quantiles.fill(25'000'000);
      result.record.rig = {RigStatus::kSuspect, {{.code = "steal"}}};
    }
  };
  EXPECT_EQ(bench({describe("mine"), "libraft"}), kInvalid);
  EXPECT_EQ(problems_.size(), 1U);
  EXPECT_EQ(problems_["mine"], "no usable figure: the machine or the client was the limit");
  expect_capacity_of("libraft");
}

TEST_F(Bench, ASystemThatIsTooSlowAtEveryRateIsAResult) {
  measurer_.change = [](const run::Plan& /*plan*/, run::SessionResult& result) {
    result.record.response.quantiles.fill(25'000'000);
  };
  EXPECT_EQ(bench({"libraft"}), kDone) << notices_;
  EXPECT_FALSE(analysis::capacity_of(results_.rows(), goal_.target).within_target);
}

TEST_F(Bench, GivesNodesOnlyToTheServiceThatItCannotStart) {
  const std::string service = write("mine.toml", R"(name = "mine"
protocol = "http"
[http]
method = "PUT"
path = "/kv/{prefix}{key}"
body = "{value}"
)");
  options_.replace("profile", "uniform");
  ASSERT_TRUE(options_.give("nodes", "127.0.0.1:1").ok());
  ASSERT_TRUE(options_.give("cluster-size", "5").ok());
  ASSERT_EQ(bench({service, "libraft"}), kDone) << notices_;
  EXPECT_TRUE(measurer_.plans.front().is_external);
  EXPECT_EQ(measurer_.plans.front().durability, "unknown");
  const run::Plan& started = *std::ranges::find(measurer_.plans, "libraft", &run::Plan::system);
  EXPECT_TRUE(started.starts_nodes);
  EXPECT_EQ(started.nodes(), 5);
}

TEST_F(Bench, RefusesToSendTwoProtocolsToOneCluster) {
  ASSERT_TRUE(options_.give("nodes", "127.0.0.1:1").ok());
  const auto plans = plan_bench({"libraft", "openraft"}, options_, goal_, place_);
  ASSERT_FALSE(plans.ok());
  EXPECT_TRUE(plans.error().starts_with("--nodes names one cluster")) << plans.error();
}

TEST_F(Bench, RefusesTwoSystemsWithOneName) {
  const auto plans = plan_bench({"libraft", describe("libraft")}, options_, goal_, place_);
  ASSERT_FALSE(plans.ok());
  EXPECT_NE(plans.error().find("are both named libraft"), std::string::npos) << plans.error();
}

}  // namespace

}  // namespace raftperf::experiment
