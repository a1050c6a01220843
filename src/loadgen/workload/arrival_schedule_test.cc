// SPDX-License-Identifier: Apache-2.0
#include "workload/arrival_schedule.h"

#include <gtest/gtest.h>

#include <cmath>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/units.h"

namespace raftperf::load {
namespace {

using namespace std::chrono_literals;

ArrivalSchedule make(const std::string& rate, Duration measure, std::uint64_t burst = 1,
                     Duration warmup = 0s, ArrivalPattern arrival = ArrivalPattern::kUniform) {
  return *ArrivalSchedule::create({.rate = {.count = *parse_rate(rate)},
                                   .burst = burst,
                                   .arrival = arrival,
                                   .seed = 7,
                                   .warmup = warmup,
                                   .measure = measure});
}

TEST(ArrivalSchedule, IsWithinANanosecondOfTheExactInstantForEver) {
  for (const char* rate : {"7", "0.5", "1003", "300k", "700k", "1.5M"}) {
    const ArrivalSchedule schedule = make(rate, 10s);
    const std::uint64_t micro_hertz = *parse_rate(rate);
    for (const std::uint64_t k : {10'000'000ULL, 10'000'000'000ULL}) {
      if (k / micro_hertz > 9'000) {
        continue;  // 9 * 10^9 s are as far as 64 bits of nanoseconds reach
      }
      // t * rate = k up to a nanosecond, in integers: k * 10^15 - t * uHz in [0, uHz).
      const Uint128 exact = static_cast<Uint128>(k) * 1'000'000'000'000'000U;
      const Uint128 ours = static_cast<Uint128>(schedule.offset(k).count()) * micro_hertz;
      EXPECT_LE(ours, exact) << rate << " at " << k;
      EXPECT_LT(exact - ours, micro_hertz) << rate << " at " << k;
    }
  }
}

TEST(ArrivalSchedule, CountsExactly) {
  EXPECT_EQ(make("7", 10s).measured(), 70U);
  EXPECT_EQ(make("0.5", 10s).measured(), 5U);
  EXPECT_EQ(make("100.3", 10s).measured(), 1003U);
  EXPECT_EQ(make("1000", 10s, 7).measured(), 10'000U);
  EXPECT_EQ(make("1.5M", 3600s).measured(), 5'400'000'000U);
  for (int i = 0; i < 20; ++i) {
    EXPECT_EQ(make("30", 3s).measured(), 90U);  // C59
  }
}

TEST(ArrivalSchedule, WarmsUpForWholeBursts) {
  const ArrivalSchedule schedule = make("3", 10s, 2, 2500ms);
  EXPECT_EQ(schedule.first_measured(), 8U);  // ceil(7.5 / 2) * 2
  EXPECT_EQ(schedule.window().start, 2'666'666'666ns);
  EXPECT_EQ(schedule.window().end, 12'666'666'666ns);
  EXPECT_EQ(make("1000", 10s, 1, 2500ms).window().start, 2500ms);
}

TEST(ArrivalSchedule, SharesOneInstantInABurst) {
  const ArrivalSchedule schedule = make("1000", 10s, 7);
  EXPECT_EQ(schedule.offset(6), 0ns);
  EXPECT_EQ(schedule.offset(7), 7ms);
  EXPECT_EQ(schedule.offset(13), 7ms);
}

TEST(ArrivalSchedule, RefusesNonsense) {
  const auto error = [](ScheduleOptions options) {
    const auto schedule = ArrivalSchedule::create(options);
    return schedule ? std::string() : schedule.error();
  };
  EXPECT_NE(error({.measure = 1s}), "");                                    // no rate
  EXPECT_NE(error({.rate = {.count = 1}, .burst = 0, .measure = 1s}), "");  // no burst
  EXPECT_NE(error({.rate = {.count = 1}}), "");                             // no window
  EXPECT_NE(error({.rate = {.count = 1}, .warmup = -1s, .measure = 1s}), "");
  EXPECT_NE(error({.rate = {.count = 1'000'000}, .measure = 400ms}), "");  // 0.4 operations
  EXPECT_EQ(error({.rate = {.count = 1'000'000}, .measure = 500ms}), "");  // rounds to one
  EXPECT_NE(error({.rate = {.count = 1'000'000}, .burst = 64, .measure = 10s}), "");  // C61
}

struct Due {
  Duration offset;
  Phase phase;
  bool first_of_burst;
  bool operator==(const Due&) const = default;
};

/// Everything that `workers` cursors draw, by number; fails on a number drawn twice.
std::map<std::uint64_t, Due> draw(const ArrivalSchedule& schedule, std::uint32_t workers) {
  std::map<std::uint64_t, Due> drawn;
  for (std::uint32_t worker = 0; worker < workers; ++worker) {
    ScheduleCursor cursor(schedule, {.worker = worker, .workers = workers});
    Duration last{0};
    for (; !cursor.done(); cursor.advance()) {
      EXPECT_GE(cursor.offset(), last);
      last = cursor.offset();
      const bool inserted =
          drawn.emplace(cursor.k(), Due{cursor.offset(), cursor.phase(), cursor.first_of_burst()})
              .second;
      EXPECT_TRUE(inserted) << "number " << cursor.k() << " was drawn twice";
    }
  }
  return drawn;
}

TEST(ScheduleCursor, TogetherTheWorkersDrawTheSchedule) {
  for (const std::uint64_t burst : {1U, 2U, 7U, 64U}) {
    const ArrivalSchedule schedule = make("100.3", 10s, burst, 1500ms);
    const auto whole = draw(schedule, 1);
    EXPECT_EQ(whole.size(), schedule.first_measured() + 1003);
    for (const auto& [k, due] : whole) {
      EXPECT_EQ(due.offset, schedule.offset(k));
      EXPECT_EQ(due.phase == Phase::kMeasurement, k >= schedule.first_measured());
      EXPECT_EQ(due.phase == Phase::kMeasurement, schedule.window().contains(due.offset));
      EXPECT_EQ(due.first_of_burst, k % burst == 0);
    }
    for (std::uint32_t workers = 2; workers <= 10; ++workers) {
      EXPECT_EQ(draw(schedule, workers), whole) << workers << " workers, burst " << burst;
    }
  }
}

TEST(ScheduleCursor, SomeWorkersMayHaveNothingToDo) {
  const ArrivalSchedule schedule = make("1", 3s);
  EXPECT_EQ(draw(schedule, 8).size(), 3U);
  EXPECT_TRUE(ScheduleCursor(schedule, {.worker = 7, .workers = 8}).done());
}

TEST(ScheduleCursor, DrawsTheSamePoissonArrivalsForAnyNumberOfWorkers) {
  for (const std::uint64_t burst : {1U, 5U}) {
    const ArrivalSchedule schedule = make("1000", 5s, burst, 1s, ArrivalPattern::kPoisson);
    const auto whole = draw(schedule, 1);
    for (std::uint32_t workers = 2; workers <= 10; ++workers) {
      EXPECT_EQ(draw(schedule, workers), whole) << workers;
    }
    // 6000 expected, scattered by sqrt(6000 * burst).
    EXPECT_NEAR(static_cast<double>(whole.size()), 6000,
                5 * std::sqrt(6000.0 * static_cast<double>(burst)));
    for (const auto& [k, due] : whole) {
      EXPECT_EQ(due.phase == Phase::kMeasurement, schedule.window().contains(due.offset));
    }
  }
}

TEST(ScheduleCursor, PoissonGapsAreExponential) {
  const ArrivalSchedule schedule = make("1000", 100s, 1, 0s, ArrivalPattern::kPoisson);
  double sum = 0;
  double squares = 0;
  double count = 0;
  Duration last{0};
  for (ScheduleCursor cursor(schedule, {}); !cursor.done(); cursor.advance()) {
    const double gap = std::chrono::duration<double>(cursor.offset() - last).count();
    last = cursor.offset();
    sum += gap;
    squares += gap * gap;
    ++count;
  }
  const double mean = sum / count;
  EXPECT_NEAR(mean, 1e-3, 2e-5);
  // The standard deviation of an exponential distribution is its mean.
  EXPECT_NEAR(std::sqrt(squares / count - mean * mean), 1e-3, 3e-5);
}

RateChange change(const std::string& from, const std::string& to) {
  return {{.count = *parse_rate(from)}, {.count = *parse_rate(to)}};
}

/// A load that changes, which begins with the first rate.
ScheduleOptions changing(std::vector<RateChange> changes, Duration measure, Duration warmup = 0s) {
  ScheduleOptions options{.rate = changes.front().from, .seed = 7, .warmup = warmup};
  options.measure = measure;
  options.changes = std::move(changes);
  return options;
}

/// What is due in each second of the window.
std::map<std::int64_t, std::uint64_t> by_second(const ArrivalSchedule& schedule) {
  std::map<std::int64_t, std::uint64_t> counts;
  for (const auto& [k, due] : draw(schedule, 1)) {
    if (due.phase == Phase::kMeasurement) {
      ++counts[(due.offset - schedule.window().start) / 1s];
    }
  }
  return counts;
}

TEST(ChangingRate, EverySecondHasItsShareToOneOperation) {
  for (const auto& rate : {change("1k", "20k"), change("20k", "1k"), change("7", "1003"),
                           change("0.5", "3000"), change("2999.5", "0.000001")}) {
    constexpr int kSeconds = 10;
    const ArrivalSchedule schedule = *ArrivalSchedule::create(changing({rate}, 10s, 1500ms));
    const auto counts = by_second(schedule);
    const double from = rate.from.per_second();
    const double by = (rate.to.per_second() - from) / kSeconds;
    double whole = 0;
    std::uint64_t counted = 0;
    for (int second = 0; second < kSeconds; ++second) {
      // The integral of the rate over that second, and from the start on.
      whole += from + by * (second + 0.5);
      const auto found = counts.find(second);
      counted += found == counts.end() ? 0 : found->second;
      EXPECT_NEAR(static_cast<double>(counted), whole, 1) << from << " by " << by;
    }
    EXPECT_EQ(counted, schedule.measured());
  }
}

TEST(ChangingRate, IsTheLastNanosecondUntilWhichNoMoreIsDue) {
  // 1000/s to 3000/s in 10 s: 1000 t + 100 t^2 operations until t, so number 1100 is due at 1 s.
  const ArrivalSchedule schedule =
      *ArrivalSchedule::create(changing({change("1000", "3000")}, 10s));
  EXPECT_EQ(schedule.measured(), 20'000U);
  EXPECT_EQ(schedule.offset(0), 0ns);
  EXPECT_EQ(schedule.offset(1100), 1s);
  EXPECT_EQ(schedule.offset(2400), 2s);
  EXPECT_EQ(schedule.offset(18'000), 9'317'821'063ns);  // sqrt(205) - 5 = 9.3178210632...
}

TEST(ChangingRate, StepsHaveTheirRatesExactly) {
  const ArrivalSchedule schedule = *ArrivalSchedule::create(
      changing({change("1k", "1k"), change("2k", "2k"), change("500.5", "500.5")}, 6s, 1s));
  EXPECT_EQ(schedule.first_measured(), 1000U);
  EXPECT_EQ(by_second(schedule),
            (std::map<std::int64_t, std::uint64_t>{
                {0, 1000}, {1, 1000}, {2, 2000}, {3, 2000}, {4, 501}, {5, 500}}));
  const auto steps = schedule.steps();
  ASSERT_EQ(steps.size(), 3U);
  EXPECT_EQ(steps[1].first, 2);
  EXPECT_EQ(steps[1].end, 4);
  EXPECT_EQ(steps[1].rate.from.count, 2'000'000'000U);
}

TEST(ChangingRate, AnyNumberOfWorkersDrawsTheSame) {
  for (const auto arrival : {ArrivalPattern::kUniform, ArrivalPattern::kPoisson}) {
    for (const std::uint64_t burst : {1U, 7U}) {
      for (auto options :
           {changing({change("100", "2k")}, 5s, 1s), changing({change("2k", "100")}, 5s),
            changing({change("1k", "1k"), change("200", "200")}, 4s, 300ms)}) {
        options.arrival = arrival;
        options.burst = burst;
        const ArrivalSchedule schedule = *ArrivalSchedule::create(options);
        const auto whole = draw(schedule, 1);  // which checks that no instant goes back
        for (const std::uint32_t workers : {2U, 5U}) {
          EXPECT_EQ(draw(schedule, workers), whole) << workers << " workers, burst " << burst;
        }
        for (const auto& [k, due] : whole) {
          EXPECT_EQ(due.phase == Phase::kMeasurement, schedule.window().contains(due.offset));
        }
        const auto expected = static_cast<double>(schedule.measured() + schedule.first_measured());
        EXPECT_NEAR(static_cast<double>(whole.size()), expected,
                    arrival == ArrivalPattern::kUniform
                        ? 0
                        : 5 * std::sqrt(expected * static_cast<double>(burst)));
      }
    }
  }
}

// The fastest and the slowest rate, and the longest run, that options take.
TEST(ChangingRate, HoldsAtTheExtremes) {
  for (const auto& rate : {change("0.000001", "1e9"), change("1e9", "0.000001")}) {
    const ArrivalSchedule schedule = *ArrivalSchedule::create(changing({rate}, 24h, 24h));
    const bool rises = rate.from.count < rate.to.count;
    const std::uint64_t first = schedule.first_measured();
    EXPECT_NEAR(static_cast<double>(schedule.measured()), 43.2e12, 1);
    Duration last = schedule.window().start;
    EXPECT_EQ(schedule.offset(first), last);
    for (int i = 1; i < 1000; ++i) {
      const auto k =
          static_cast<std::uint64_t>(static_cast<double>(schedule.measured()) / 1000 * i);
      const Duration now = schedule.offset(first + k);
      EXPECT_GT(now, last);
      EXPECT_GE(schedule.offset(first + k + 1), now);
      const double share = i / 1000.0;
      const double expected = 86'400 * (rises ? std::sqrt(share) : 1 - std::sqrt(1 - share));
      EXPECT_NEAR(std::chrono::duration<double>(now - schedule.window().start).count(), expected,
                  1e-3);
      last = now;
    }
    EXPECT_LT(schedule.offset(first + schedule.measured() - 1), schedule.window().end);
  }
}

TEST(ChangingRate, ASteadyChangeHasAtMostTenPartsOfWholeSeconds) {
  const auto parts = [](Duration measure) {
    return ArrivalSchedule::create(changing({change("1k", "20k")}, measure))->steps();
  };
  EXPECT_EQ(parts(500ms).size(), 1U);
  EXPECT_EQ(parts(10s).size(), 10U);
  const auto steps = parts(31s);
  ASSERT_EQ(steps.size(), 8U);
  EXPECT_EQ(steps.front().rate.from.count, 1'000'000'000U);
  EXPECT_EQ(steps.back().rate.to.count, 20'000'000'000U);
  EXPECT_EQ(steps.back().first, 28);
  EXPECT_EQ(steps.back().end, 31);
  for (std::size_t i = 1; i < steps.size(); ++i) {
    EXPECT_EQ(steps[i].first, steps[i - 1].end);
    EXPECT_EQ(steps[i].rate.from.count, steps[i - 1].rate.to.count);
  }
}

TEST(ChangingRate, RefusesStepsThatDoNotFit) {
  const auto error = [](std::size_t steps, Duration measure, std::uint64_t burst = 1) {
    ScheduleOptions options = changing(std::vector<RateChange>(steps, change("10", "10")), measure);
    options.burst = burst;
    const auto schedule = ArrivalSchedule::create(options);
    return schedule ? std::string() : schedule.error();
  };
  EXPECT_EQ(error(4, 32s), "");
  EXPECT_NE(error(4, 30s).find("--measure 32s"), std::string::npos) << error(4, 30s);
  EXPECT_NE(error(100, 30s).find("--measure 100s"), std::string::npos) << error(100, 30s);
  EXPECT_NE(error(101, 101s).find("100 steps"), std::string::npos);
  EXPECT_EQ(error(2, 2s, 10), "");
  EXPECT_NE(error(2, 2s, 11).find("--burst 10"), std::string::npos) << error(2, 2s, 11);
}

TEST(RecordedArrivals, AreDueWhenTheyWereRecorded) {
  ScheduleOptions options{.warmup = 1s, .measure = 3s};
  options.recorded = std::make_shared<const Recording>(
      std::vector<Duration>{0s, 500ms, 1s, 1s, 1200ms, 3999ms, 4s});
  const ArrivalSchedule schedule = *ArrivalSchedule::create(options);
  EXPECT_EQ(schedule.first_measured(), 2U);
  EXPECT_EQ(schedule.measured(), 4U);
  EXPECT_EQ(options.highest_rate().per_second(), 3);
  const auto whole = draw(schedule, 1);
  ASSERT_EQ(whole.size(), 6U);
  EXPECT_EQ(whole.at(5).offset, 3999ms);
  EXPECT_EQ(whole.at(1).phase, Phase::kWarmup);
  EXPECT_EQ(whole.at(2).phase, Phase::kMeasurement);
  EXPECT_EQ(draw(schedule, 2), whole);
  EXPECT_EQ(draw(schedule, 5), whole);
  EXPECT_EQ(schedule.steps().size(), 3U);
  EXPECT_EQ(schedule.steps().front().rate.from.per_second(), 3);
}

}  // namespace
}  // namespace raftperf::load
