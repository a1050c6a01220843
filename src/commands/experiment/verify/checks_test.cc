// SPDX-License-Identifier: Apache-2.0
#include "experiment/verify/checks.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>

#include "record/histogram_log.h"
#include "record/results_folder.h"
#include "record/timeline.h"

namespace raftperf::verify {
namespace {

using Runner = std::function<Result<Measured>(const Step&)>;

Result<void> follow(Steps steps, const Runner& run, Measured& last) {
  while (const auto step = steps.next()) {
    TRY_ASSIGN(last, run(*step));
  }
  return {};
}

using namespace std::chrono_literals;
using Outcomes = std::vector<Check::Outcome>;
constexpr auto kPassed = Check::Outcome::kPassed;
constexpr auto kFailed = Check::Outcome::kFailed;
constexpr auto kUndecided = Check::Outcome::kUndecided;

std::string mode_of(const Step& step) { return step.request.rate_per_s ? "open" : "closed"; }

Measured good_run(const std::string& mode) {
  Measured measured{.core_of_its_own = true};
  measured.record.mode = mode;
  measured.record.driver = "wire";
  measured.record.rig.status = RigStatus::kValid;
  measured.record.load.status = LoadStatus::kCarried;
  measured.record.little_ratio = 1.0;
  return measured;
}

Outcomes outcomes(const std::vector<Check>& checks) {
  Outcomes found;
  for (const Check& check : checks) {
    found.push_back(check.outcome);
  }
  return found;
}

TEST(Step, ASecondCountsWhoHasWaited) {
  const std::filesystem::path folder =
      std::filesystem::path(testing::TempDir()) / "raftperf-seconds";
  std::filesystem::create_directories(folder);
  load::Interval interval(60s);
  interval.books.scheduled = 7;
  interval.books.sent = 6;
  for (const load::Duration value : {load::Duration{0}, load::Duration{1ms}, load::Duration{240ms},
                                     load::Duration{250ms}, load::Duration{40s}}) {
    interval.histograms.response.record(value);
  }
  {
    auto timeline = record::Timeline::create(folder / "timeline.csv");
    auto log = record::HistogramLog::create(folder / "run.hlog", {});
    for (const load::Phase phase : {load::Phase::kWarmup, load::Phase::kMeasurement}) {
      ASSERT_TRUE(
          timeline->write({.phase = phase, .interval = &interval, .ok_by_completion = 5}).ok());
    }
    ASSERT_TRUE(log->write("response", 0s, 1s, interval.histograms.response).ok());
    ASSERT_TRUE(log->write("lag", 0s, 1s, interval.histograms.response).ok());
  }
  const auto seconds = read_seconds(folder);
  ASSERT_TRUE(seconds.ok()) << seconds.error();
  ASSERT_EQ(seconds->size(), 1U) << "the warm-up is none";
  EXPECT_EQ(seconds->front().scheduled, 7U);
  EXPECT_EQ(seconds->front().sent, 6U);
  EXPECT_EQ(seconds->front().ok_by_completion, 5U);
  EXPECT_EQ(seconds->front().slow, 2U);
  std::filesystem::remove(folder / "run.hlog");
  EXPECT_EQ(read_seconds(folder).code(), ErrorCode::kInvalid)
      << "a run without its histograms decides nothing";
  std::filesystem::remove_all(folder);
}

TEST(Published, OfASystemOrTheRangeOfAll) {
  const Published published("sweep/published");
  EXPECT_EQ(published.figure("crossmode.csv", "delta_percent", "braft"), "7.9");
  EXPECT_EQ(published.figure("crossmode.csv", "delta_percent", "libraft"), "1.9 to 13.8");
  EXPECT_EQ(published.figure("stall.csv", "stall_ms", "libraft"), "500");
}

TEST(Published, NothingWhereNothingIs) {
  EXPECT_EQ(Published("nowhere").figure("crossmode.csv", "delta_percent", "braft"), "");
  EXPECT_EQ(Published("sweep/published").figure("crossmode.csv", "mood", "braft"), "");
}

/// What an honest load generator reports of a leader that is stopped for half a second in second 2.
Measured honest(const Step& step) {
  const std::string mode = mode_of(step);
  Measured measured = good_run(mode);
  measured.record.load.status = LoadStatus::kFaulted;
  measured.record.response.max = 511'000'000;
  measured.seconds.assign(5, {.scheduled = 500, .sent = 500, .ok_by_completion = 500});
  measured.seconds[2].slow = mode == "open" ? 130 : 10;
  if (mode == "closed") {
    measured.seconds[2].ok_by_completion = 245;
  }
  return measured;
}

Result<std::vector<Check>> stall(const Runner& run) {
  Measured last;
  std::vector<Check> checks;
  TRY(follow(check_stall("aeron", Published("sweep/published"), last, checks), run, last));
  return checks;
}

TEST(Stall, AnHonestRigPasses) {
  const auto checks = stall(honest);
  ASSERT_TRUE(checks);
  EXPECT_EQ(outcomes(*checks), Outcomes(5, kPassed));
  EXPECT_EQ(checks->at(0).published, "201");
  EXPECT_EQ(checks->at(1).published, "521 ms");
}

TEST(Stall, LatencyFromTheActualSendFails) {
  const auto checks = stall([](const Step& step) -> Result<Measured> {
    Measured measured = honest(step);
    if (measured.record.mode == "open") {
      measured.record.response.max = 900'000;  // nothing was sent while the leader was silent
      measured.seconds[2].sent = 245;
      measured.seconds[2].slow = 0;
    }
    return measured;
  });
  ASSERT_TRUE(checks);
  EXPECT_EQ(outcomes(*checks), (Outcomes{kFailed, kFailed, kFailed, kPassed, kPassed}));
  EXPECT_EQ(checks->at(0).measured, "245 to 500");
}

TEST(Stall, AClosedLoopThatInventsSamplesFails) {
  const auto checks = stall([](const Step& step) -> Result<Measured> {
    Measured measured = honest(step);
    if (measured.record.mode == "closed") {
      measured.seconds[2].slow = 130;
      measured.seconds[2].ok_by_completion = 500;
    }
    return measured;
  });
  ASSERT_TRUE(checks);
  EXPECT_EQ(outcomes(*checks), (Outcomes{kPassed, kPassed, kPassed, kFailed, kFailed}));
}

TEST(Stall, WithoutAStopOrAValidRigNothingIsDecided) {
  const auto checks = stall([](const Step& step) -> Result<Measured> {
    Measured measured = honest(step);
    if (measured.record.mode == "open") {
      measured.record.load.status = LoadStatus::kCarried;
    } else {
      measured.record.rig = {.status = RigStatus::kInvalid, .reasons = {{.code = "rig_late"}}};
    }
    return measured;
  });
  ASSERT_TRUE(checks);
  EXPECT_EQ(outcomes(*checks), Outcomes(5, kUndecided));
  EXPECT_EQ(checks->at(0).remark, "no leader could be stopped");
  EXPECT_EQ(checks->at(4).remark, "measurement INVALID: operations were not sent in time");
}

TEST(Stall, AnErrorEndsIt) {
  const auto checks = stall([](const Step&) { return Result<Measured>(Error{"no cluster"}); });
  ASSERT_FALSE(checks);
  EXPECT_EQ(checks.error(), "no cluster");
}

TEST(Stall, AClientThatIsLateByMicrosecondsStillDecides) {
  const auto checks = stall([](const Step& step) -> Result<Measured> {
    Measured measured = honest(step);
    measured.record.rig = {.status = RigStatus::kInvalid, .reasons = {{.code = "rig_share_p50"}}};
    return measured;
  });
  ASSERT_TRUE(checks);
  EXPECT_EQ(outcomes(*checks), Outcomes(5, kPassed));
}

TEST(Stall, AReasonThatIsOnlySuspectLeavesNothingUndecided) {
  const auto checks = stall([](const Step& step) -> Result<Measured> {
    Measured measured = honest(step);
    measured.record.rig = {.status = RigStatus::kInvalid,
                           .reasons = {{.code = "rig_share_p99", .effect = "invalid"},
                                       {.code = "little", .effect = "suspect"}}};
    return measured;
  });
  ASSERT_TRUE(checks);
  EXPECT_EQ(outcomes(*checks), Outcomes(5, kPassed));
}

/// A system that answers in 1 ms and carries `capacity` a second.
struct System {
  double capacity = 50'000;
  double open_over_closed = 1.05;
  bool core_of_its_own = true;
  std::int64_t lag_p50_ns = 0;
  std::vector<Step>* steps = nullptr;

  Result<Measured> operator()(const Step& step) const {
    if (steps != nullptr) {
      steps->push_back(step);
    }
    Measured measured = good_run(mode_of(step));
    measured.core_of_its_own = core_of_its_own;
    record::RunRecord& record = measured.record;
    record.floor = {.service_p50_ns = 20'000, .rate_max_per_s = 400'000};
    if (record.mode == "closed") {
      const double chains = static_cast<double>(step.request.clients.value());
      record.window.achieved_per_s = std::min(capacity, 1000 * chains);
      record.service.quantiles[0] = 1'000'000;
      record.response = record.service;
    } else {
      record.window.achieved_per_s = step.request.rate_per_s.value();
      record.response.quantiles[0] = std::llround(open_over_closed * 1'000'000);
      record.service.quantiles[0] = *record.response.quantiles[0] - lag_p50_ns;
      record.lag.quantiles[0] = lag_p50_ns;
    }
    return measured;
  }
};

Result<ModesChecked> modes(const Runner& run) {
  Measured last;
  Result<ModesChecked> checked = Error{};
  TRY(follow(check_modes("libraft", Published("sweep/published"), 0, last, checked), run, last));
  return checked;
}

TEST(Modes, ASystemThatAnswersNothingCannotBeChecked) {
  const auto checked = modes(System{.capacity = 0});
  ASSERT_FALSE(checked.ok());
  EXPECT_EQ(checked.error(), "libraft completed no operation in a closed loop");
}

TEST(Modes, FindsTheLargestNumberOfChainsBelowHalf) {
  std::vector<Step> steps;
  ASSERT_TRUE(modes(System{.capacity = 50'000, .steps = &steps}));
  ASSERT_GE(steps.size(), 2U);
  EXPECT_EQ(steps[steps.size() - 2].request.clients, 24U) << "25 carry half of 50,000/s";
  EXPECT_EQ(steps.back().request.rate_per_s, 24000.0);
}

TEST(Modes, TwentyEightChainsAreEnoughWhereTheyCarryLittle) {
  std::vector<Step> steps;
  ASSERT_TRUE(modes(System{.capacity = 90'000, .steps = &steps}));
  EXPECT_EQ(steps.size(), 4U);
  EXPECT_EQ(steps[2].request.clients, 28U);
}

TEST(Modes, OneChainIsTheLightestLoad) {
  std::vector<Step> steps;
  ASSERT_TRUE(modes(System{.capacity = 1'000, .steps = &steps}));
  EXPECT_EQ(steps[steps.size() - 2].request.clients, 1U);
}

TEST(Modes, AgreementPasses) {
  const auto checked = modes(System{});
  ASSERT_TRUE(checked);
  EXPECT_EQ(outcomes(checked->checks), Outcomes(5, kPassed));
  EXPECT_EQ(checked->checks[0].measured, "+5.0 %");
  EXPECT_EQ(checked->checks[0].published, "1.9 to 13.8 %");
}

TEST(Modes, DisagreementIsTheRigsFaultOnlyWhereTheMachineCanTell) {
  const auto outcome = [](const System& system) { return modes(system)->checks.at(0); };
  EXPECT_EQ(outcome({.open_over_closed = 1.3}).outcome, kFailed);
  EXPECT_EQ(outcome({.open_over_closed = 1.3, .core_of_its_own = false}).outcome, kUndecided);
  const Check late = outcome({.open_over_closed = 1.3, .lag_p50_ns = 229'000});
  EXPECT_EQ(late.outcome, kUndecided);
  EXPECT_EQ(late.remark, "the client was late: lag p50 229.0 us");
}

TEST(Modes, ChainsThatWaitForTheClientFailOnlyWhereItHasACore) {
  for (const bool core_of_its_own : {true, false}) {
    const auto checked = modes([=](const Step& step) -> Result<Measured> {
      Result<Measured> measured = System{.core_of_its_own = core_of_its_own}(step);
      measured->record.little_ratio = measured->record.mode == "closed" ? 0.8 : 1.0;
      return measured;
    });
    ASSERT_TRUE(checked);
    EXPECT_EQ(checked->checks[1].outcome, core_of_its_own ? kFailed : kUndecided);
    EXPECT_EQ(checked->checks[2].outcome, kPassed);
  }
}

TEST(Modes, ADriverThatIsTheLimitFails) {
  const auto checked = modes([](const Step& step) -> Result<Measured> {
    Result<Measured> measured = System{}(step);
    measured->record.floor = {.service_p50_ns = 1'000'000, .rate_max_per_s = 50'000};
    return measured;
  });
  ASSERT_TRUE(checked);
  EXPECT_EQ(outcomes(checked->checks), (Outcomes{kPassed, kPassed, kPassed, kFailed, kFailed}));
}

TEST(Modes, WhatWasNotMeasuredIsUndecided) {
  const auto checked = modes([](const Step& step) -> Result<Measured> {
    Result<Measured> measured = System{}(step);
    measured->record.floor = {};
    measured->record.little_ratio.reset();
    return measured;
  });
  ASSERT_TRUE(checked);
  EXPECT_EQ(outcomes(checked->checks),
            (Outcomes{kPassed, kUndecided, kUndecided, kUndecided, kUndecided}));
}

using Percentiles = std::vector<std::int64_t>;

TEST(Percentiles, AreThoseOfTheLastLine) {
  // As version 2.2.2 writes them.
  const std::string output =
      "Time: IntervalPercentiles:count ( 50% 90% Max ) TotalPercentiles:count ( 50% 90% 99% "
      "99.9% 99.99% Max )\n"
      "1.000: I:4125 ( 487935.000 5373951.000 22200319.000 ) T:4125 ( 487935.000 5373951.000 "
      "13533183.000 21299199.000 22200319.000 22200319.000 )\n"
      "2.000: I:4125 ( 547327.000 5533695.000 28737535.000 ) T:8250 ( 529407.000 5423103.000 "
      "17186815.000 27017215.000 28737535.000 28737535.000 )\n";
  EXPECT_EQ(total_percentiles(output),
            (Percentiles{529'407, 5'423'103, 17'186'815, 27'017'215, 28'737'535}));
}

TEST(Percentiles, OtherOutputIsNone) {
  EXPECT_EQ(total_percentiles(""), std::nullopt);
  EXPECT_EQ(total_percentiles("1.000: I:1 ( 1 ) T:1"), std::nullopt);
  EXPECT_EQ(total_percentiles("1.000: I:1 ( 1 1 1 ) T:1 ( 1 2 3"), std::nullopt);
}

TEST(Percentiles, AreComparedWithoutTheP95ThatOnlyTheRecordHas) {
  const record::LatencyRecord ours{.quantiles = {500, 900, 950, 990, 999, 1000}, .max = 1001};
  EXPECT_EQ(count_same({500, 900, 990, 999, 1000}, ours), 5U);
  EXPECT_EQ(count_same({500, 900, 950, 999, 1000}, ours), 4U);
}

TEST(Percentiles, TheLargestValueIsNamedExactlyByTheRecordAlone) {
  // p99.99 of a run with 5,101 answers, whose largest took 1,393,640,881 ns.
  EXPECT_TRUE(is_same(1'394'606'079, 1'393'640'881, 1'393'640'881));
  EXPECT_TRUE(is_same(752'877'567, 752'877'567, 1'393'640'881));
  EXPECT_FALSE(is_same(752'900'000, 752'877'567, 1'393'640'881));
  EXPECT_FALSE(is_same(1'396'000'000, 1'393'640'881, 1'393'640'881));
}

}  // namespace
}  // namespace raftperf::verify
