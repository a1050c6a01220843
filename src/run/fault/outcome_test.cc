// SPDX-License-Identifier: Apache-2.0
#include "fault/outcome.h"

#include <gtest/gtest.h>

namespace raftperf::fault {
namespace {

using Steps = std::vector<record::FaultRecord>;

/// The outcome of the first step, in a window of 12 s.
std::string outcome(Steps steps, const std::vector<Service::Outage>& outages) {
  const Service service{.length_s = 12, .outages = outages};
  attribute_impact(service, steps);
  judge_outcomes(service, steps);
  return steps[0].outcome;
}

TEST(Outcome, DependsOnWhetherServiceResumesBeforeTheHealing) {
  const Steps healed{{.at_s = 2}, {.healing = true, .at_s = 8}};
  EXPECT_EQ(outcome(healed, {}), "stable");
  EXPECT_EQ(outcome(healed, {{3, 3.2}}), "stable");
  EXPECT_EQ(outcome(healed, {{2, 7.9}}), "recovers");
  EXPECT_EQ(outcome(healed, {{2, 9}}), "stays_down");
  EXPECT_EQ(outcome(healed, {{2, 3}, {3.5, 9}}), "stays_down");
  EXPECT_EQ(outcome(healed, {{2, 3}, {7.5, 9}}), "recovers");
  EXPECT_EQ(outcome(healed, {{8.3, 10}}), "recovers");
  EXPECT_EQ(outcome({{.at_s = 2}}, {{2, 9}}), "recovers");
  EXPECT_EQ(outcome({{.at_s = 2}}, {{2, 12}}), "stays_down");
}

TEST(Outcome, AnElectionIsNotStable) {
  EXPECT_EQ(outcome({{.at_s = 2}, {.healing = true, .at_s = 8, .elections = 1}}, {}), "recovers");
}

TEST(Outcome, AReturnCostsTheWorstSecondOfItsCatchUp) {
  Service service;
  for (const double p99_us : {3, 1, 2, 900, 4, 5, 70, 80, 600}) {
    service.seconds.push_back({.start_s = service.length_s++, .p99_us = p99_us});
  }
  Steps steps{
      {.at_s = 3.01},
      {.healing = true, .at_s = 6.2, .catch_up_s = 1.5, .returned = record::ReturnRecord{}}};
  judge_outcomes(service, steps);
  const auto returned = steps[1].returned.value_or(record::ReturnRecord{});
  EXPECT_EQ(returned.p99_us, 80);
  EXPECT_EQ(returned.p99_before_us, 2);
}

}  // namespace
}  // namespace raftperf::fault
