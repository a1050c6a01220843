// SPDX-License-Identifier: Apache-2.0
#include "fault/impact.h"

#include <gtest/gtest.h>

#include <string_view>

namespace raftperf::fault {
namespace {

/// A fault at 2 s. `seconds` has a character for each: '.' within the target, 's' slow, 'f' with
/// 100 failures, 't' slow only in its tail.
std::vector<record::FaultRecord> impact(double healed_s,
                                        const std::vector<Service::Outage>& outages,
                                        std::string_view seconds) {
  Service service{.outages = outages};
  for (const char second : seconds) {
    service.seconds.push_back({service.length_s++, second == 'f' ? 100U : 0U, second == '.'});
    service.seconds.back().has_no_backlog = second == '.' || second == 't';
  }
  std::vector<record::FaultRecord> steps{{.at_s = 2}, {.healing = true, .at_s = healed_s}};
  attribute_impact(service, steps);
  return steps;
}

TEST(Impact, SeparatesAFaultFromItsHealing) {
  const auto steps = impact(7, {{2, 3.25}, {3.5, 3.75}, {7.5, 8}}, ".fffs..f..");
  EXPECT_EQ(steps[0].outage_s, 1.25);
  EXPECT_EQ(steps[0].unavailable_s, 1.5);
  EXPECT_EQ(steps[0].failed, 300U);
  EXPECT_EQ(steps[0].recovery_s, 3);
  EXPECT_EQ(steps[1].outage_s, 0.5);
  EXPECT_EQ(steps[1].failed, 100U);
  EXPECT_EQ(steps[1].recovery_s, 1);
}

TEST(Impact, ABacklogCanClearWhileTheTailMissesTheTarget) {
  const auto steps = impact(7, {{2, 3.25}}, "ttssssttt");
  EXPECT_EQ(steps[0].backlog_s, 4);
  EXPECT_EQ(steps[0].recovery_s, std::nullopt);
  EXPECT_EQ(impact(7, {{2, 3.25}}, "ttsssssss")[0].backlog_s, std::nullopt);
}

TEST(Impact, ABriefStallDoesNotUndoARecoveryButAnOutageOfASecondDoes) {
  const auto stalled = impact(4, {{2, 4.5}, {12.25, 12.5}}, "..fff.......f...");
  EXPECT_EQ(stalled[1].recovery_s, 1);
  EXPECT_EQ(stalled[1].backlog_s, 1);
  EXPECT_EQ(stalled[1].outage_s, 0.25);
  EXPECT_EQ(stalled[1].failed, 100U);
  EXPECT_EQ(impact(4, {{2, 4.5}, {12.25, 12.5}}, "ttffftttttttfttt")[1].backlog_s, 1);
  EXPECT_EQ(impact(4, {{2, 4.5}, {12, 13}}, "..fff.......f...")[1].recovery_s, 9);
}

TEST(Impact, AnOutageThatOutlastsTheFaultIsCountedOnce) {
  for (const double start_s : {1.9, 2.0, 2.03}) {
    const auto steps = impact(2.05, {{start_s, 4.5}}, "..sss...");
    EXPECT_EQ(steps[0].outage_s, 4.5 - start_s);
    EXPECT_EQ(steps[1].outage_s, 0);
    EXPECT_EQ(steps[1].recovery_s, 5 - 2.05);
  }
}

TEST(Impact, AShortFaultKeepsTheFailuresOfItsSecond) {
  const auto steps = impact(2.05, {}, "..f...");
  EXPECT_EQ(steps[0].failed, 100U);
  EXPECT_EQ(steps[1].failed, 0U);
}

TEST(Impact, TheNextFaultDoesNotDelayTheRecoveryFromAHarmlessOne) {
  Service service{.outages = {{3.9, 6}}};
  for (const char second : std::string_view("...sss..")) {
    service.seconds.push_back({service.length_s++, 0, second == '.'});
  }
  std::vector<record::FaultRecord> steps{
      {.at_s = 2.4}, {.healing = true, .at_s = 2.8}, {.at_s = 3.9}};
  attribute_impact(service, steps);
  EXPECT_EQ(steps[0].recovery_s, 0);
  EXPECT_EQ(steps[1].recovery_s, 0);
  EXPECT_EQ(steps[2].recovery_s, 6 - 3.9);
}

TEST(Impact, IgnoresWhatPrecedesTheFault) {
  const auto steps = impact(4, {{0.25, 0.75}}, "f.....");
  EXPECT_EQ(steps[0].outage_s, 0);
  EXPECT_EQ(steps[0].failed, 0U);
  EXPECT_EQ(steps[0].recovery_s, 0);
}

TEST(Impact, ReportsNoRecoveryIfServiceDoesNotResume) {
  const auto steps = impact(4, {{2, 6}}, "..ffff");
  EXPECT_TRUE(steps[0].outage_open);
  EXPECT_EQ(steps[0].recovery_s, std::nullopt);
  EXPECT_EQ(steps[1].recovery_s, std::nullopt);
}

TEST(Impact, AStallLongAfterAFinishedChangeIsNotItsOutage) {
  Service service{.length_s = 25, .outages = {{18.6, 19}}, .seconds = {{18, 40}}};
  const auto last_step = [&service](std::vector<record::FaultRecord> steps) {
    attribute_impact(service, steps);
    return steps.back();
  };
  const auto replacement = [](double catch_up_s) {
    return std::vector<record::FaultRecord>{
        {.at_s = 6, .is_instant = true},
        {.healing = true, .at_s = 7, .catch_up_s = catch_up_s, .is_instant = true},
        {.at_s = 7.3, .is_instant = true}};
  };
  EXPECT_EQ(last_step(replacement(1)).outage_s, 0);
  EXPECT_EQ(last_step(replacement(1)).failed, 0U);
  EXPECT_GT(last_step(replacement(11)).outage_s, 0) << "the new member was catching up";
  EXPECT_GT(last_step({{.at_s = 2}}).outage_s, 0) << "the fault lasts";
  service.outages = {{18.6, 25}};
  EXPECT_TRUE(last_step(replacement(1)).outage_open);
}

TEST(Impact, AFaultAtAWholeSecondDoesNotTakeTheFailuresOfTheOneBefore) {
  for (const auto& outages :
       {std::vector<Service::Outage>{{5.04, 6.18}}, std::vector<Service::Outage>{}}) {
    const Service service{.length_s = 10, .outages = outages, .seconds = {{5, 925}, {6, 372}, {7}}};
    std::vector<record::FaultRecord> steps{{.at_s = 5.02, .is_instant = true},
                                           {.at_s = 7.02, .is_instant = true}};
    attribute_impact(service, steps);
    EXPECT_EQ(steps[0].failed, 1297U);
    EXPECT_EQ(steps[1].failed, 0U);
  }
}

TEST(Impact, FailuresOfAnOutageThatOutlastsItsFaultAreNotThoseOfTheHealing) {
  const auto steps = impact(3, {{2, 5.5}}, "..ffff..");
  EXPECT_EQ(steps[0].failed, 400U);
  EXPECT_EQ(steps[1].failed, 0U);
}

TEST(Impact, ARunThatEndsInAShortGapStillHasService) {
  const auto steps = impact(4, {{2, 3.5}, {9.8, 10}}, "..ffssssss");
  EXPECT_FALSE(steps[0].outage_open || steps[1].outage_open);
}

TEST(Impact, AClusterThatCommitsButAnswersTooLateIsOverloaded) {
  const auto with_commits_every = [](double gap_s) {
    std::vector<double> commits;
    for (int i = 0; i * gap_s < 26; ++i) {
      commits.push_back(4 + i * gap_s);
    }
    Service service{.length_s = 30, .outages = {{1, 30}}};
    separate_overload(commits, service);
    std::vector<record::FaultRecord> steps{{.at_s = 1}};
    attribute_impact(service, steps);
    return steps[0];
  };
  EXPECT_EQ(with_commits_every(0.1).outage_s, 3);
  EXPECT_EQ(with_commits_every(0.1).overloaded_s, 26);
  EXPECT_FALSE(with_commits_every(0.1).outage_open);
  EXPECT_TRUE(with_commits_every(0.9).outage_open) << "only the entries of new leaders";
}

TEST(Impact, CommitsAtBothEndsOfAnElectionAreNoOverload) {
  Service service{.length_s = 10, .outages = {{1, 2.1}}};
  separate_overload(std::vector{1.02, 2.0, 2.05, 2.08}, service);
  EXPECT_EQ(service.outages[0].end_s, 2.1);
}

TEST(Impact, ARecoveryIsMissedOnlyIfThereWasTimeForIt) {
  EXPECT_TRUE(missed_recovery({.length_s = 9}, impact(4, {}, "..sssssss")));
  EXPECT_FALSE(missed_recovery({.length_s = 8}, impact(4, {}, "..ssssss")));
  EXPECT_FALSE(missed_recovery({.length_s = 9}, impact(4, {}, "..sssss..")));
}

}  // namespace
}  // namespace raftperf::fault
