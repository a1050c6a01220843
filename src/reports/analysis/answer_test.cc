// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "analysis/findings.h"
#include "analysis/rows_for_test.h"

namespace raftperf::analysis {
namespace {

using Limit = SystemAnswer::Limit;
using Rates = std::vector<double>;

/// A rate that was carried with this p99, where a server that does nothing had that of `floor`.
SweepRow measured(double rate, std::int64_t p99_ms, std::int64_t floor_p99_ms = 1) {
  SweepRow row = comfortable(rate);
  row.p99_ns = p99_ms * 1'000'000;
  row.floor_p99_ns = floor_p99_ms * 1'000'000;
  row.rig = RigStatus::kValid;
  row.leader_cpu_us = 12.5;
  row.request_bytes = 64;
  return row;
}

SystemAnswer only_system(const std::vector<SweepRow>& rows, const Target& target = kDefaultTarget) {
  const Answer found = answer(rows, target);
  EXPECT_EQ(found.systems.size(), 1U);
  return found.systems.at(0);
}

TEST(Answer, IsTheHighestRateWithinTheTarget) {
  const std::vector<SweepRow> rows{measured(4000, 90), measured(1000, 2), measured(2000, 8)};
  const SystemAnswer system = only_system(rows);
  EXPECT_EQ(system.rate_per_s, 2000);
  EXPECT_EQ(system.at.p99_ns, 8'000'000);
  EXPECT_EQ(system.limit, Limit::kSystem);
  EXPECT_EQ(system.missed_per_s, 4000);
  EXPECT_EQ(system.missed.at(0).criterion, Criterion::kP99);
  EXPECT_EQ(system.core_per_s, 80'000);
  EXPECT_EQ(system.row.request_bytes, 64U);
  EXPECT_EQ(system.doubt, "");
  // The same runs under other targets.
  EXPECT_EQ(only_system(rows, {.p99_max_ns = 5'000'000}).rate_per_s, 1000);
  EXPECT_EQ(only_system(rows, {.p99_max_ns = 100'000'000}).rate_per_s, 4000);
  EXPECT_EQ(only_system(rows, {.p99_max_ns = 100'000'000}).limit, Limit::kRange);
}

TEST(Answer, LeavesAnInvalidFaultRunToTheScorecard) {
  SweepRow row = measured(500, 2);
  row.rig = RigStatus::kInvalid;
  EXPECT_EQ(only_system({row}).limit, Limit::kNotMeasured);
  row.fault = "kill-follower@2s";
  row.load = LoadStatus::kFaulted;
  EXPECT_TRUE(answer({row}, kDefaultTarget).systems.empty());
}

TEST(Answer, WithoutOneTheNumbersAreThoseOfTheRateThatMissedFirst) {
  const SystemAnswer system = only_system({measured(2000, 30), measured(1000, 12)});
  EXPECT_EQ(system.rate_per_s, std::nullopt);
  EXPECT_EQ(system.missed_per_s, 1000);
  EXPECT_EQ(system.at.p99_ns, 12'000'000);
}

TEST(Answer, ALoadThatIsNotCarriedIsWithinNoTarget) {
  SweepRow overloaded = measured(4000, 1);
  overloaded.achieved_per_s = 2000;
  const SystemAnswer system = only_system({measured(1000, 2), overloaded});
  EXPECT_EQ(system.rate_per_s, 1000);
  EXPECT_EQ(system.limit, Limit::kSystem);
  EXPECT_EQ(system.missed.at(0).criterion, Criterion::kAchieved);
}

TEST(Answer, WhereAServerThatDoesNothingMissesTheTargetItIsTheMachine) {
  const std::vector<SweepRow> rows{measured(1000, 2), measured(2000, 30, 20)};
  EXPECT_EQ(only_system(rows).rate_per_s, 1000);
  EXPECT_EQ(only_system(rows).limit, Limit::kMachine);

  const SystemAnswer nowhere = only_system({measured(1000, 12, 11), measured(2000, 30, 20)});
  EXPECT_EQ(nowhere.rate_per_s, std::nullopt);
  EXPECT_EQ(nowhere.limit, Limit::kMachine);
  EXPECT_EQ(nowhere.at.offered_per_s, 2000) << "what it can tell: the highest rate carried";
  EXPECT_EQ(nowhere.core_per_s, 80'000);

  SweepRow overloaded = measured(2000, 30, 20);
  overloaded.dropped = 30'000;
  EXPECT_EQ(only_system({measured(1000, 2), overloaded}).limit, Limit::kSystem)
      << "the other server carried it";
}

TEST(Answer, TheMedianOfRepeatsDecides) {
  std::vector<SweepRow> rows{measured(1000, 2), measured(2000, 50), measured(2000, 3),
                             measured(2000, 4)};
  EXPECT_EQ(only_system(rows).rate_per_s, 2000);
  EXPECT_EQ(only_system(rows).at.p99_ns, 4'000'000);
  rows.insert(rows.end(), {measured(2000, 60), measured(2000, 70)});
  EXPECT_EQ(only_system(rows).rate_per_s, 1000);
}

TEST(Answer, ALowerRateThatMissesIsNamed) {
  const SystemAnswer system =
      only_system({measured(1000, 2), measured(2000, 30), measured(3000, 4)});
  EXPECT_EQ(system.rate_per_s, 3000);
  EXPECT_EQ(system.missed_below_per_s, Rates{2000});
}

TEST(Answer, AChangeAtTheSustainedRateIsNamedAndNoDoubt) {
  SweepRow rising = measured(2000, 2);
  rising.load = LoadStatus::kCarried;
  rising.findings = conclude::Codes("leader_changed changed");
  EXPECT_TRUE(only_system({measured(1000, 2), rising}).changed);
  EXPECT_EQ(only_system({measured(1000, 2), rising}).doubt, "");
  EXPECT_FALSE(only_system({rising, measured(3000, 2)}).changed);
  rising.findings = conclude::Codes("leader_changed");
  EXPECT_FALSE(only_system({rising}).changed);
}

TEST(Answer, DoubtIsThatOfMostRuns) {
  SweepRow suspect = measured(1000, 2);
  suspect.rig = RigStatus::kSuspect;
  suspect.rig_reasons = conclude::Codes("steal drift");
  EXPECT_EQ(only_system({suspect, measured(1000, 2)}).doubt, "");
  EXPECT_EQ(only_system({suspect, suspect, measured(1000, 2)}).doubt,
            "SUSPECT: p50 changed during the run, the hypervisor took CPU time");
  EXPECT_EQ(only_system({comfortable(1000)}).doubt, "not judged");
}

TEST(Answer, ASystemWithoutAUsableRunIsInItAllTheSame) {
  SweepRow invalid = measured(1000, 2);
  invalid.system = "y";
  invalid.rig = RigStatus::kInvalid;
  invalid.rig_reasons = conclude::Codes("lag_p99");
  const Answer found = answer({invalid, measured(1000, 2)});
  ASSERT_EQ(found.systems.size(), 2U);
  EXPECT_EQ(found.systems.at(0).label, "x") << "by falling rate";
  EXPECT_EQ(found.systems.at(1).limit, Limit::kNotMeasured);
  EXPECT_EQ(found.systems.at(1).doubt, "measurement INVALID: operations were sent late");
}

TEST(Answer, APercentileThatTheRowsLackAnswersNothing) {
  const SystemAnswer system = only_system({measured(1000, 2)}, {.p95_max_ns = 5'000'000});
  EXPECT_EQ(system.rate_per_s, std::nullopt);
  EXPECT_EQ(system.limit, Limit::kNotMeasured);
}

TEST(Answer, NamesWhatMakesRowsAnotherQuestion) {
  SweepRow other = measured(1000, 2);
  other.system = "y";
  EXPECT_TRUE(answer({measured(1000, 2), other}).unlike.empty());
  other.request_bytes = 193;
  other.durability = "fsync";
  EXPECT_TRUE(answer({measured(1000, 2), other}).unlike == std::vector<std::string>{"payload"})
      << "what is not known is no difference";
  SweepRow memory = measured(1000, 2);
  memory.durability = "memory";
  EXPECT_EQ(answer({memory, other}).unlike, (std::vector<std::string>{"payload", "durability"}));
}

TEST(Answer, OnePayloadIsTheSameWorkWhateverTheHeaders) {
  SweepRow a = measured(1000, 2);
  a.payload_bytes = 64;
  a.request_bytes = 80;
  SweepRow b = a;
  b.system = "y";
  b.request_bytes = 193;
  EXPECT_TRUE(answer({a, b}).unlike.empty());
  b.payload_bytes = 1000;
  EXPECT_FALSE(answer({a, b}).unlike.empty());
}

TEST(Answer, OfThePublishedSweep) {
  const Answer found = answer(published_rows());
  const record::Json json = to_json(found);
  EXPECT_EQ(json["target"]["p99_us"], 10'000);
  for (const auto& system : found.systems) {
    EXPECT_EQ(system.doubt, "not judged");
  }
  ASSERT_FALSE(found.systems.empty());
  EXPECT_EQ(found.systems.front().conditions.system, "aeron");
}

TEST(Answer, OfNothingIsEmpty) { EXPECT_TRUE(answer({}).systems.empty()); }

}  // namespace
}  // namespace raftperf::analysis
