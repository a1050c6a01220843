// SPDX-License-Identifier: Apache-2.0
#include "machine/survey_answer.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

namespace raftperf::machine {
namespace {

using namespace std::chrono_literals;

constexpr diagnose::MachinePauses kThrottled{
    .count = 40, .total = 640ms, .longest = 21ms, .period = 100ms, .imposed_p99 = 15ms};

Survey quiet_machine() {
  return {.cores = 2,
          .phases = {{.strain = Strain::kIdle, .length = 2s, .other_cores = 0.02, .steal_share = 0},
                     {.strain = Strain::kCpu,
                      .length = 10s,
                      .own_cores = 1.97,
                      .steal_share = 0,
                      .speeds = {100, 80, 110}},
                     {.strain = Strain::kSyncs, .length = 4s, .syncs_per_s = 4000},
                     {.strain = Strain::kBoth, .length = 4s, .syncs_per_s = 3000}},
          .directory = "/state"};
}

std::string finding_of(const Survey& survey, load::Duration target = 10ms) {
  const conclude::Statements findings = survey_answer(survey, target).findings;
  EXPECT_EQ(survey_warning(survey, target).has_value(), !findings.empty());
  return findings.empty() ? "" : findings.front().code;
}

TEST(SurveyAnswer, OfAQuietMachine) {
  EXPECT_EQ(answer_text(survey_answer(quiet_machine(), 10ms)),
            "This machine can measure a p99 of 10 ms, also with synced writes.\n\n"
            "cores       2 allowed   1.97 obtained under load   0.02 used by other programs\n"
            "quota       none that this machine can see\n"
            "speed       80 to 110 % of its median, in slices of 0.2 s under CPU load\n"
            "syncs       in /state\n\n"
            "            pauses      mean   longest     every  adds p99    steal  syncs/s\n"
            "idle             0         -         -         -         -      0 %        -\n"
            "CPU load         0         -         -         -         -      0 %        -\n"
            "syncs            0         -         -         -         -  unknown    4,000\n"
            "both             0         -         -         -         -  unknown    3,000\n");
}

TEST(SurveyAnswer, PausesOnlyUnderSyncsAreAvoidedWithLogsInMemory) {
  Survey survey = quiet_machine();
  survey.phases[2].pauses = {.count = 14, .total = 140ms, .longest = 15ms, .imposed_p99 = 7ms};
  survey.phases[3].pauses = kThrottled;
  EXPECT_EQ(survey_warning(survey, 10ms),
            "Under synced writes with CPU load, this machine stops for about 16 ms every 100 ms, "
            "like one whose host has a CPU quota. That alone gives a p99 of 15 ms, so results at "
            "high load will not be valid; use --durability memory, or raise the target to --p99 "
            "60ms");
  EXPECT_EQ(finding_of(survey, 60ms), "") << "as advised";
  EXPECT_EQ(finding_of(survey, 59ms), "sync_pauses");
  EXPECT_EQ(survey_answer(survey, 10ms).conclusion().status, kDone);
}

TEST(SurveyAnswer, NamesTheFirstCause) {
  Survey survey = quiet_machine();
  survey.phases[1].pauses = survey.phases[3].pauses = kThrottled;
  EXPECT_EQ(finding_of(survey), "machine_pauses");
  survey.quota_cores = 1.5;
  EXPECT_EQ(finding_of(survey), "machine_pauses") << "that quota never ran out";
  survey.phases[1].throttled_periods = 40;
  EXPECT_EQ(finding_of(survey), "quota_pauses");
  survey.phases[0].other_cores = 0.19;
  EXPECT_EQ(finding_of(survey), "quota_pauses");
  survey.phases[0].other_cores = 0.21;
  EXPECT_EQ(finding_of(survey), "neighbour");
}

TEST(SurveyAnswer, TwoPausesPredictNothing) {
  Survey survey = quiet_machine();
  survey.phases[1].pauses = {.count = 2, .total = 300ms, .longest = 200ms, .imposed_p99 = 100ms};
  EXPECT_EQ(finding_of(survey), "");
  survey.phases[1].pauses.count = 3;
  EXPECT_EQ(finding_of(survey), "machine_pauses");
}

TEST(SurveyAnswer, ClaimsNothingAboutSyncsThatWereNotMeasured) {
  Survey survey = quiet_machine();
  survey.phases.resize(2);
  survey.sync_problem = "it is in memory";
  EXPECT_EQ(survey_answer(survey, 10ms).conclusion().headline,
            "This machine can measure a p99 of 10 ms with logs in memory.");
  EXPECT_EQ(survey_json(survey)["sync_problem"], "it is in memory");
}

TEST(Survey, EndsWithThePhaseThatIsInterrupted) {
  const auto at_once = [] { return true; };
  const Survey survey = survey_machine(1h, "unused", at_once);
  EXPECT_EQ(survey.phases.size(), 1U);
  EXPECT_EQ(survey_answer(survey, 10ms).conclusion().status, kInterrupted);
  EXPECT_FALSE(forecast({.syncs = true, .p99_target = 1ns}, at_once));
}

TEST(SurveyAnswer, OnePauseThatWouldCostALeaderIsInTheHeadline) {
  Survey survey = quiet_machine();
  survey.phases[1].pauses = {.count = 1, .total = 3s, .longest = 3s};
  EXPECT_EQ(survey_answer(survey, 1h).conclusion().headline,
            "Under CPU load, this machine stopped for 3 s, which can cost a cluster its leader.");
}

TEST(SurveyAnswer, AShortCheckApprovesNothing) {
  Survey survey = quiet_machine();
  survey.phases[1].length = 200ms;
  EXPECT_EQ(survey_answer(survey, 10ms).conclusion().status, kInvalid);
}

}  // namespace
}  // namespace raftperf::machine
