// SPDX-License-Identifier: Apache-2.0
#include "experiment/sweep/strategy.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <numeric>
#include <set>

#include "experiment/chaos/chaos.h"
#include "experiment/simulation_for_test.h"
#include "fault/emulated_network.h"

namespace raftperf::experiment {
namespace {

class Sweep : public ExperimentTest {
 protected:
  SweepOutcome measure(const SweepSchedule& schedule) {
    std::vector<std::size_t> to_do(schedule.runs.size());
    std::iota(to_do.begin(), to_do.end(), 0);
    return run_sweep(schedule, to_do, context_, results_);
  }

  SweepOutcome measure_plan(const std::string& text, const std::vector<std::string>& systems = {}) {
    const auto runs = plan_sweep(write("plan.toml", text), systems, options_, place_);
    EXPECT_TRUE(runs.ok()) << runs.error();
    return runs ? measure({.runs = *runs}) : SweepOutcome();
  }

  [[nodiscard]] std::set<std::string> first_repeats() const {
    std::set<std::string> names;
    for (const analysis::SweepRow& row : results_.rows()) {
      if (row.repeat == 1U) {
        names.insert(row.folder);
      }
    }
    return names;
  }
};

TEST_F(Sweep, MeasuresADescriptionBesideThePlanOnANewClusterPerPoint) {
  describe("mine");
  const auto outcome = measure_plan(
      "systems = ['libraft', './description.toml']\nrate = [100, 200]\n[mine]\nrate = 50\n");
  EXPECT_EQ(conclusion_of(outcome.statements).status, kDone);
  EXPECT_EQ(first_repeats(), (std::set<std::string>{"libraft-open-100-r1", "libraft-open-200-r1",
                                                    "mine-open-50-r1"}));
  EXPECT_EQ(measurer_.clusters, 4) << "the first point is repeated to show drift";
}

TEST_F(Sweep, GivesUpOnASystemAtItsFirstRefusal) {
  fail_runs_of("mine", run::SessionFailure::kRefused);
  const auto outcome =
      measure_plan("systems = 'built'\nrate = [100, 200]\n", {"libraft", describe("mine")});
  EXPECT_EQ(conclusion_of(outcome.statements).status, kNoCluster);
  EXPECT_EQ(measurer_.runs_of("mine"), 1);
  EXPECT_EQ(outcome.problems.at("mine"), "permission denied");
  EXPECT_EQ(first_repeats().size(), 2U);
}

TEST_F(Sweep, GivesUpOnASystemAfterThreeFailedStarts) {
  fail_runs_of("libraft", run::SessionFailure::kCluster);
  EXPECT_EQ(measure_plan("systems = ['libraft']\nrepeats = 5\n").failed, 5U);
  EXPECT_EQ(measurer_.runs_of("libraft"), 3);
}

TEST_F(Sweep, GivesUpOnASystemThatRevokesAccess) {
  measurer_.change = [](const run::Plan& /*plan*/, run::SessionResult& result) {
    result.record.rig = {RigStatus::kInvalid, {{.code = "access_denied"}}};
  };
  EXPECT_EQ(conclusion_of(measure_plan("systems = ['libraft']\nrepeats = 5\n").statements).status,
            kNoCluster);
  EXPECT_EQ(measurer_.runs_of("libraft"), 1);
}

TEST_F(Sweep, ResumesAfterARunWasFittedToAConnectionLimit) {
  measure_plan("systems = ['libraft']\nrate = 100\n");
  const auto resume = [&] {
    const auto runs = plan_sweep(folder() / "plan.toml", {}, options_, place_);
    return sweep::find_progress(
        {runs->front().planned},
        [&runs](std::size_t /*point*/) { return runs->front().session.options; }, results_.rows(),
        [](const std::string&) {
          return Result(record::RunRecord{.options = {{"max_inflight", "150", "system"}}});
        });
  };
  EXPECT_EQ(resume()->done.size(), 1U);
  ASSERT_TRUE(options_.give("max-inflight", "1000").ok());
  EXPECT_EQ(resume().code(), ErrorCode::kConflict);
}

TEST_F(Sweep, EndsACurveWhereTheClientCannotOfferItsRate) {
  measurer_.change = [](const run::Plan& plan, run::SessionResult& result) {
    if (plan.load.schedule.rate.per_second() > 250) {
      result.record.rig = {RigStatus::kInvalid, {{.code = "rig_late"}, {.code = "client_bound"}}};
    }
  };
  const auto outcome = measure_plan(
      "systems = ['libraft']\norder = 'up'\nrate = [100, 200, 300, 400]\nstop_at_client_limit = "
      "true");
  EXPECT_EQ(conclusion_of(outcome.statements).status, kDone);
  EXPECT_NE(conclusion_of(outcome.statements).headline.find("300/s"), std::string::npos);
  EXPECT_FALSE(first_repeats().contains("libraft-open-400-r1-up"));
  const auto strict = measure_plan("systems = ['libraft']\nrate = [100, 300]");
  EXPECT_EQ(conclusion_of(strict.statements).status, kInvalid);
}

TEST_F(Sweep, EndsACurveOverGroupsWithoutFailing) {
  std::string text = read_file(describe("mine")).value();
  text.erase(text.find("supported = false"));
  write("description.toml", text);
  measurer_.change = [](const run::Plan& plan, run::SessionResult& result) {
    const bool is_refused = plan.groups.active == 2;
    result.record.groups = {
        .count = plan.groups.count, .active = plan.groups.active, .room = is_refused ? 1000 : 30};
    if (is_refused && plan.groups.count > 10) {
      result.error = {run::SessionFailure::kRefused, "20 groups do not fit"};
    }
  };
  for (const char* active : {"1", "2"}) {
    const std::size_t before = measurer_.plans.size();
    const auto outcome = measure_plan(
        fmt::format("systems = ['./description.toml']\norder = 'up'\nstop_at_group_limit = "
                    "true\nactive_groups = [{}]\ngroups = [10, 20, 40, 80]",
                    active));
    EXPECT_EQ(conclusion_of(outcome.statements).status, kDone);
    EXPECT_EQ(measurer_.plans.size() - before, 2U);
    EXPECT_EQ(outcome.measured + outcome.beyond_end, 4U);
  }
}

TEST_F(Sweep, DoesNotBlameTheSystemForAStartUnderOtherConditions) {
  measurer_.change = [](const run::Plan& plan, run::SessionResult& result) {
    if (plan.start.faults.sync_delay) {
      result.error = {.kind = run::SessionFailure::kNotStarted, .message = "node0 exited"};
    }
  };
  auto runs =
      plan_sweep(write("plan.toml", "systems = ['libraft']\nrepeats = 2"), {}, options_, place_);
  runs->back().session.start.faults.sync_delay = true;
  EXPECT_EQ(conclusion_of(measure({.runs = *runs}).statements).status, kNoCluster);
}

TEST_F(Sweep, VariesTheRoundTrip) {
  if (const auto able = fault::EmulatedNetwork::check(); !able) {
    GTEST_SKIP() << able.error();
  }
  measure_plan(
      "systems = ['libraft']\nrate = 100\norder = 'up'\nrtt = [0, '0.4ms', '1ms,0-2:30ms']\n");
  ASSERT_EQ(measurer_.plans.size(), 4U);
  EXPECT_EQ(measurer_.plans[0].faults.round_trips, *fault::parse_round_trips("0", 3));
  EXPECT_EQ(measurer_.plans[2].faults.round_trips, *fault::parse_round_trips("1ms,0-2:30ms", 3));
  EXPECT_EQ(results_.rows()[1].folder, "libraft-open-100-rtt-0.4ms-r1-up");
  EXPECT_NE(results_.rows()[1].variant, results_.rows()[2].variant);
}

using Chaos = Sweep;

TEST_F(Chaos, RunsOrNamesEveryFaultWithinFiveMinutesEvenIfStartsAreSlow) {
  const auto schedule = plan_chaos({"libraft"}, options_, place_);
  ASSERT_TRUE(schedule.ok()) << schedule.error();
  measurer_.overhead = 16s;
  const SweepOutcome outcome = measure(*schedule);
  EXPECT_EQ(conclusion_of(outcome.statements).status, kDone);
  EXPECT_LE(measurer_.now.time_since_epoch(), 5min);
  EXPECT_GT(measurer_.now.time_since_epoch(), 5min - 36s) << "the longest run would have fitted";
  EXPECT_EQ(first_repeats().size() + schedule->left_out.size(), 10U + 1U) << "faults and the check";
  EXPECT_EQ(schedule->left_out.back().what, "linearizability check") << "no checker is built";
}

TEST_F(Chaos, ChecksLinearizabilityUnlessTheUserDeclines) {
  std::filesystem::permissions(write("raftperf-linearizability", ""),
                               std::filesystem::perms::owner_all);
  const auto check = [&] {
    return plan_chaos({describe("mine")}, options_, place_)->runs.at(0).session.load.check;
  };
  EXPECT_EQ(check(), run::HistoryCheck::kLinearizable);
  ASSERT_TRUE(options_.give("check", "off").ok());
  EXPECT_EQ(check(), run::HistoryCheck::kOff);
}

TEST_F(Chaos, LeavesOutADefaultFaultButRefusesARequestedOne) {
  ASSERT_TRUE(options_.give("cluster-size", "1").ok());
  const auto schedule = plan_chaos({"libraft"}, options_, place_);
  ASSERT_TRUE(schedule.ok()) << schedule.error();
  const auto omitted = std::ranges::find(schedule->left_out, "kill-follower@2s", &Omission::what);
  ASSERT_NE(omitted, schedule->left_out.end());
  for (const SweepRun& each : schedule->runs) {
    EXPECT_NE(each.session.faults.schedule.at(0).text, omitted->what);
  }
  ASSERT_TRUE(options_.give("fault", omitted->what).ok());
  const auto requested = plan_chaos({"libraft"}, options_, place_);
  ASSERT_FALSE(requested.ok());
  EXPECT_EQ(requested.error(), "libraft: " + omitted->reason);
}

TEST_F(Chaos, RepeatsARequestedFaultThreeTimesHoweverLongItTakes) {
  ASSERT_TRUE(options_.give("fault", "kill-leader@100s").ok());
  ASSERT_TRUE(options_.give("measure", "200s").ok());
  EXPECT_EQ(measure(plan_chaos({"libraft"}, options_, place_).value()).measured, 3U);
}

}  // namespace

}  // namespace raftperf::experiment
