// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "experiment/simulation_for_test.h"
#include "experiment/sweep/fleet_estimate.h"
#include "plan/load_request.h"
#include "plan/plan_workers.h"

namespace raftperf::experiment {
namespace {

/// openraft's native protocol is HTTP, at 15 us for each operation.
class ClientWorkers : public ExperimentTest {
 protected:
  ClientWorkers() {
    place_.is_dry_run = true;
    place_.env = folder() / "no.env";
    EXPECT_TRUE(options_.give("on", "fleet").ok());
  }

  run::Plan at_rate(std::optional<double> rate) {
    return run::plan_request({.rate_per_s = rate}, options_, "openraft", place_).value();
  }

  std::vector<std::string> warnings_at(double rate) {
    return client_limits({at_point({.system = "openraft"}, at_rate(rate))});
  }
};

TEST_F(ClientWorkers, FollowTheRateAndTheClientsCores) {
  EXPECT_EQ(at_rate(10'000).load.workers, 1U);
  EXPECT_EQ(at_rate(std::nullopt).load.workers, 6U);
  run::Plan plan = at_rate(140'000);
  EXPECT_EQ(plan.load.workers, 5U);
  fit_workers(4, plan);
  EXPECT_EQ(plan.load.workers, 3U);
  EXPECT_EQ(std::ranges::find(plan.options, "workers", &record::OptionRecord::name)->value, "3");
}

TEST_F(ClientWorkers, ThatTheUserGaveStay) {
  ASSERT_TRUE(options_.give("workers", "2").ok());
  run::Plan plan = at_rate(140'000);
  fit_workers(2, plan);
  EXPECT_EQ(plan.load.workers, 2U);
}

TEST_F(ClientWorkers, ADryRunWarnsOfARateThatTheyCannotOffer) {
  EXPECT_TRUE(warnings_at(140'000).empty());
  EXPECT_NE(warnings_at(500'000).at(0).find("about 467,000/s"), std::string::npos);
  ASSERT_TRUE(options_.give("workers", "1").ok());
  EXPECT_NE(warnings_at(140'000).at(0).find("about 66,700/s"), std::string::npos);
}

}  // namespace
}  // namespace raftperf::experiment
