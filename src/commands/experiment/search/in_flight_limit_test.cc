// SPDX-License-Identifier: Apache-2.0
//
// Searches of a system that takes 200 ms per operation, so that the in-flight limit matters.
#include "experiment/search/in_flight_limit.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "analysis/findings.h"
#include "experiment/search/strategy.h"
#include "experiment/simulation_for_test.h"
#include "report/answer.h"

namespace raftperf::experiment {
namespace {

class InFlightLimit : public ExperimentTest {
 protected:
  static constexpr double kLatencyS = 0.2;

  InFlightLimit() {
    options_.replace("warmup", "auto");
    measurer_.change = [this](const run::Plan& plan, run::SessionResult& result) {
      obey_littles_law(plan, result.record);
    };
  }

  void obey_littles_law(const run::Plan& plan, record::RunRecord& made) const {
    const std::uint32_t slots = std::min(plan.load.outstanding, accepted_);
    for (record::OptionRecord& option : made.options) {
      option.value = option.name == "max_inflight" ? std::to_string(slots) : option.value;
    }
    const double offered = made.window.offered_per_s.value_or(0);
    const double achieved = std::min(made.window.achieved_per_s, slots / kLatencyS);
    const double latency_s = achieved < offered ? slots / achieved : kLatencyS;
    made.window.achieved_per_s = achieved;
    made.books.dropped[static_cast<std::size_t>(load::Drop::kInflightCap)] =
        static_cast<std::uint64_t>(std::max(0.0, offered - achieved) * made.window.measure_s);
    made.response.quantiles.fill(std::llround(latency_s * 1e9));
    made.if_lost_were_infinite = made.response.quantiles;
  }

  std::string http_service() {
    EXPECT_TRUE(options_.give("nodes", "127.0.0.1:1").ok());
    return write("mine.toml", R"(name = "mine"
protocol = "http"
in_flight_max = 100
[http]
method = "PUT"
path = "/kv/{prefix}{key}"
body = "{value}"
)");
  }

  analysis::Answer search(const std::string& system, std::int64_t p99_ms = 1000) {
    const SearchGoal goal{
        .target = {.p99_max_ns = p99_ms * 1'000'000}, .within = 3min, .precision = 0.1};
    const SearchPlan plan = plan_search(system, options_, goal, place_).value();
    EXPECT_EQ(conclusion_of(run_search(plan, context_, results_).statements).status, kDone)
        << notices_;
    EXPECT_EQ(analysis::stored_target(results_.rows()), goal.target);
    analysis::Answer answer = analysis::answer(results_.rows(), goal.target);
    EXPECT_EQ(answer.systems.size(), 1U) << "trials with different limits are one series";
    return answer;
  }

  static void expect_lower_bound(const analysis::Answer& answer, int limit) {
    const auto system = to_json(answer)["systems"][0];
    EXPECT_EQ(system["bound_by"], "in_flight");
    EXPECT_EQ(system["max_throughput"]["bound_by"], "in_flight");
    EXPECT_EQ(system["in_flight_limit"], limit);
    EXPECT_TRUE(system["rank"].is_null());
    EXPECT_TRUE(report::answer_sentence(answer).ends_with("/s or more."));
    EXPECT_NE(report::answer_text(answer).find("The in-flight limit held back"), std::string::npos)
        << report::answer_text(answer);
  }

  std::uint32_t accepted_ = UINT32_MAX;  ///< Connections that the server allows.
};

TEST_F(InFlightLimit, FollowsTheRateAndTheTarget) {
  const analysis::SystemAnswer system = search("libraft").systems.at(0);
  EXPECT_NEAR(system.rate_per_s.value(), 20'000, 1000);
  EXPECT_EQ(system.capacity.value().bound, analysis::Bound::kSystem);
}

TEST_F(InFlightLimit, DoesNotLimitTheThroughputOfASystemThatMissesTheTarget) {
  const analysis::Capacity found = search("libraft", 10).systems.at(0).capacity.value();
  EXPECT_FALSE(found.within_target);
  EXPECT_EQ(found.throughput.value().estimate_per_s, 20'000);
}

TEST_F(InFlightLimit, OfTheUserStaysAndGivesALowerBound) {
  ASSERT_TRUE(options_.give("max-inflight", "500").ok());
  expect_lower_bound(search("libraft"), 500);
}

TEST_F(InFlightLimit, OnConnectionsGrowsOnlyWhereItBinds) {
  measurer_.capacity_per_s["mine"] = 1500;
  const analysis::SystemAnswer system = search(http_service(), 250).systems.at(0);
  EXPECT_NEAR(system.rate_per_s.value(), 1500, 75);
  EXPECT_EQ(system.capacity.value().bound, analysis::Bound::kSystem);
  EXPECT_EQ(measurer_.plans.at(1).load.outstanding, 100U);
  EXPECT_EQ(std::ranges::count(results_.rows(), "limited", &analysis::SweepRow::trial), 2)
      << "at 100 connections, and at 400";
}

TEST_F(InFlightLimit, OfTheServerGivesALowerBound) {
  accepted_ = 150;
  expect_lower_bound(search(http_service()), 150);
}

}  // namespace
}  // namespace raftperf::experiment
