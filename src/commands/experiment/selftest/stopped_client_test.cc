// SPDX-License-Identifier: Apache-2.0
#include "experiment/selftest/stopped_client.h"

#include <gtest/gtest.h>

#include <utility>

namespace raftperf::run {
namespace {

/// The true service time is 5 ms; the stopped client reports `wrong` in its first `count` runs.
std::pair<Check::Outcome, int> outcome_with(int count, std::optional<ServiceTail> wrong) {
  const auto check = check_stopped_client([&](Client client) -> Result<std::optional<ServiceTail>> {
    return client == Client::kIsStopped && count-- > 0 ? wrong : ServiceTail{5, 5};
  });
  return {check->outcome, static_cast<int>(check->attempts.size())};
}

TEST(StoppedClient, CountsTheAttemptsThatItTookToPass) {
  EXPECT_EQ(outcome_with(0, ServiceTail{10, 14}), std::pair(Check::Outcome::kPassed, 1));
  EXPECT_EQ(outcome_with(2, ServiceTail{10, 14}), std::pair(Check::Outcome::kPassed, 5));
}

TEST(StoppedClient, OneGoodAttemptDoesNotOutweighFailedOnes) {
  EXPECT_EQ(outcome_with(5, ServiceTail{10, 14}), std::pair(Check::Outcome::kUndecided, 6));
}

TEST(StoppedClient, ALatePassSaysSoAndKeepsTheAttemptsBeforeIt) {
  std::vector<ServiceTail> runs{{5, 5},  {5, 5}, {5, 5},   {5, 5},
                                {5, 14}, {5, 5}, {10, 14}, {5, 5}};  // Last first.
  const auto check = check_stopped_client([&runs](Client) -> Result<std::optional<ServiceTail>> {
    const ServiceTail tail = runs.back();
    runs.pop_back();
    return std::optional(tail);
  });
  EXPECT_EQ(check->measured, "5.00 ms, in 2 of 4 attempts");
  ASSERT_EQ(check->attempts.size(), 4U);
  EXPECT_EQ(check->attempts[0].outcome, Check::Outcome::kFailed);
  EXPECT_EQ(check->attempts[0].measured, "14.00 ms, and 5.00 ms without stops");
  EXPECT_EQ(check->attempts[1].outcome, Check::Outcome::kUndecided);
  EXPECT_EQ(check->attempts[2].outcome, Check::Outcome::kPassed);
}

TEST(StoppedClient, TwoSlowRunsThatAreAlikeDoNotPass) {
  const auto check = check_stopped_client([](Client) -> Result<std::optional<ServiceTail>> {
    return std::optional(ServiceTail{12, 14});
  });
  EXPECT_EQ(check->outcome, Check::Outcome::kUndecided);
}

TEST(StoppedClient, FailsIfPausesAlwaysCountAsServiceTime) {
  EXPECT_EQ(outcome_with(6, ServiceTail{10, 14}), std::pair(Check::Outcome::kFailed, 6));
}

TEST(StoppedClient, IsANoteWhereTheMachineCannotDecide) {
  EXPECT_EQ(outcome_with(6, ServiceTail{5, 14}), std::pair(Check::Outcome::kUndecided, 6));
  EXPECT_EQ(outcome_with(1, std::nullopt).first, Check::Outcome::kUndecided);
}

TEST(StoppedClient, BlamesTheMachineOnlyIfMostControlRunsAreSlowToo) {
  const auto outcome = [](int slow_controls) {
    const auto measure = [&](Client client) -> Result<std::optional<ServiceTail>> {
      const bool is_slow = client == Client::kIsStopped || slow_controls-- > 0;
      const double slow_ms = client == Client::kIsStopped ? 20 : 10;
      return std::optional(is_slow ? ServiceTail{slow_ms, slow_ms} : ServiceTail{5, 5});
    };
    return check_stopped_client(measure)->outcome;
  };
  EXPECT_EQ(outcome(3), Check::Outcome::kFailed);
  EXPECT_EQ(outcome(4), Check::Outcome::kUndecided);
}

}  // namespace

}  // namespace raftperf::run
