// SPDX-License-Identifier: Apache-2.0
#include "experiment/sweep/plan.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "experiment/sweep/words_for_test.h"

namespace raftperf::sweep {
namespace {

std::string error_of(const std::string& text) {
  const auto plan = parse(text);
  return plan ? "" : plan.error();
}

TEST(Plan, TakesOptionsByTheirKeys) {
  const Plan plan = parse(R"(
systems = ["libraft", "aeron"]
repeats = 3
order = "up-down"
rate = [1000, "2k", 0.5]
max_inflight = 400
)")
                        .value();
  EXPECT_EQ(plan.repeats, 3U);
  EXPECT_EQ(plan.order, Order::kUpDown);
  ASSERT_EQ(plan.systems.size(), 2U);
  EXPECT_EQ(plan.systems[0].system, "libraft");
  const auto& settings = plan.systems[0].settings;
  ASSERT_EQ(settings.size(), 2U);
  EXPECT_EQ(settings[0].option, "rate");
  EXPECT_EQ(settings[0].values, (std::vector<std::string>{"1000", "2000", "0.5"}));
  EXPECT_TRUE(settings[0].varies);
  EXPECT_EQ(settings[0].line, 5U);
  EXPECT_EQ(settings[1].option, "max-inflight");
  EXPECT_FALSE(settings[1].varies);
}

TEST(Plan, WithGroupsTheBuiltSystemsAreThoseThatHaveThem) {
  const Vocabulary vocabulary{
      .systems = {"a", "b", "c"}, .built = {"a", "b"}, .with_groups = {"b", "c"}};
  const Plan plan =
      parse_plan("systems = 'built'\ngroups = [2, 4]", "plan.toml", vocabulary).value();
  ASSERT_EQ(plan.systems.size(), 1U);
  EXPECT_EQ(plan.systems[0].system, "b");
  EXPECT_EQ(parse_plan("systems = 'built'", "plan.toml", vocabulary)->systems.size(), 2U);
}

TEST(Plan, ASystemsOwnTableWinsForIt) {
  const Plan plan = parse(R"(
systems = ["libraft", "aeron"]
rate = 5
burst = 2
[aeron]
rate = [7, 8]
[braft]
rate = 9
)")
                        .value();
  EXPECT_EQ(plan.systems[0].settings[0].values, std::vector<std::string>{"5"});
  EXPECT_EQ(plan.systems[1].settings[0].values, (std::vector<std::string>{"7", "8"}));
  EXPECT_EQ(plan.systems[1].settings[1].option, "burst");
}

TEST(Plan, BuiltMeansWhatCanBeStartedHere) {
  const Plan plan = parse("systems = \"built\"\nrate = 1\n").value();
  ASSERT_EQ(plan.systems.size(), 1U);
  EXPECT_EQ(plan.systems[0].system, "libraft");
}

TEST(Plan, AFlagReplacesWhatThePlanSays) {
  Plan plan = parse(
                  "systems = [\"aeron\", \"libraft\"]\nrate = [1, 2]\nset = \"x=1\"\n"
                  "[aeron]\nrate = [7, 8]\n")
                  .value();
  override_option(plan, "rate", "1k");
  override_option(plan, "burst", "10");
  for (const SystemPlan& system : plan.systems) {
    ASSERT_EQ(system.settings.size(), 3U);
    EXPECT_EQ(system.settings[0].option, "rate");
    EXPECT_EQ(system.settings[0].values, std::vector<std::string>{"1000"});
    EXPECT_EQ(system.settings[1].option, "burst");
    EXPECT_EQ(system.settings[2].option, "set");
  }
}

TEST(Plan, AMistakeIsOneLineWithPlaceAllowedValuesAndExample) {
  EXPECT_EQ(error_of("rate = 1\n"),
            "p.toml: systems: is missing; example: systems = [\"libraft\"], or \"built\"");
  EXPECT_EQ(error_of("systems = [\"libraft\"]\n\nrat = [1000]\n"),
            "p.toml:3: rat: is not known; did you mean 'rate'?; a plan has systems, repeats, "
            "order, and the options of `raftperf run`; example: rate = [1000, 2000]");
  EXPECT_EQ(error_of("systems = [\"libraft\",\n \"librat\"]\n"),
            "p.toml:2: systems: 'librat': one of aeron, braft, libraft; did you mean 'libraft'?; "
            "example: systems = [\"libraft\"], or \"built\"");
  EXPECT_EQ(error_of("systems = [\"libraft\"]\nburst = [10, 0]\n"),
            "p.toml:2: burst: '0': a whole number from 1 to 1000000; example: 10");
  EXPECT_EQ(error_of("repeats = 0\n"),
            "p.toml:1: repeats: a whole number from 1 to 1000; example: 3");
  EXPECT_EQ(error_of("order = \"random\"\n"),
            "p.toml:1: order: one of shuffled, up, down, up-down; example: \"shuffled\"");
}

TEST(Plan, EveryKindOfMistakeNamesItsLine) {
  for (const char* line : {"systems = []",
                           "systems = 3",
                           "systems = [3]",
                           "systems = [\"aeron\", \"aeron\"]",
                           "rate = []",
                           "rate = [1000, \"1k\"]",
                           "rate = -1",
                           "rate = \"1k..2k\"",
                           "arrival = \"trace.txt\"",
                           "rate = [[1]]",
                           "rate = 1979-05-27",
                           "repeats = 1.5",
                           "repeats = \"3\"",
                           "order = 1",
                           "mode = [\"open\"]",
                           "warmup = [1, 2]",
                           "[etcd]",
                           "[aeron]\nrate = 0",
                           "rate =",
                           "= 3",
                           "rate = 1\nrate = 2",
                           "out = \"x\""}) {
    const std::string error = error_of(std::string("burst = 1\n") + line + "\n");
    EXPECT_TRUE(error.starts_with("p.toml:2: ") || error.starts_with("p.toml:3: "))
        << line << " gave: " << error;
    EXPECT_EQ(error.find('\n'), std::string::npos) << error;
  }
}

using Names = std::vector<std::string>;

TEST(Points, ARampRisesByNumberAndEndsWhereItBegan) {
  EXPECT_EQ(names_of(points_of("systems = [\"libraft\"]\norder = \"up\"\nrate = [900, 1000, 50]")),
            (Names{"libraft-open-50-r1-up", "libraft-open-900-r1-up", "libraft-open-1000-r1-up",
                   "libraft-open-50-r2"}));
  EXPECT_EQ(
      names_of(points_of("systems = [\"libraft\"]\norder = \"down\"\nthreads = [1, 28]")),
      (Names{"libraft-closed-28-r1-down", "libraft-closed-1-r1-down", "libraft-closed-28-r2"}));
  EXPECT_EQ(names_of(points_of("systems = [\"libraft\"]\norder = \"up-down\"\nrate = [1, 2]")),
            (Names{"libraft-open-1-r1-up", "libraft-open-2-r1-up", "libraft-open-2-r1-down",
                   "libraft-open-1-r1-down"}));
}

TEST(Points, EachCombinationOfTheOthersHasItsRamp) {
  EXPECT_EQ(names_of(points_of("systems = [\"libraft\"]\norder = \"up\"\nrate = [1, 2]\n"
                               "burst = [1, 10]\nmax_inflight = [400]\nwarmup = \"2s\"")),
            (Names{"libraft-open-1-burst-1-max_inflight-400-r1-up",
                   "libraft-open-2-burst-1-max_inflight-400-r1-up",
                   "libraft-open-1-burst-10-max_inflight-400-r1-up",
                   "libraft-open-2-burst-10-max_inflight-400-r1-up",
                   "libraft-open-1-burst-1-max_inflight-400-r2"}));
}

TEST(Points, OnePointIsMeasuredOnce) {
  EXPECT_EQ(names_of(points_of("systems = [\"libraft\"]\nrate = 5")), Names{"libraft-open-5-r1"});
  EXPECT_EQ(names_of(points_of("systems = [\"libraft\"]\nrate = 5\nrepeats = 2")),
            (Names{"libraft-open-5-r1", "libraft-open-5-r2"}));
}

constexpr const char* kThree = R"(
systems = ["aeron", "braft", "libraft"]
repeats = 20
rate = [1, 2, 3, 4, 5]
)";

TEST(Points, ShuffledBlocksHoldEachSystemOnceARepeat) {
  const auto points = points_of(kThree);
  ASSERT_EQ(points.size(), 3U * 20 * 5 + 1);
  std::set<Names> orders;
  std::set<std::string> first_systems;
  for (std::size_t block = 0; block < 60; ++block) {
    Names loads;
    for (std::size_t i = block * 5; i < block * 5 + 5; ++i) {
      EXPECT_EQ(points[i].system, points[block * 5].system);
      EXPECT_EQ(points[i].repeat, block / 3 + 1);
      loads.push_back(points[i].values[0].text);
    }
    orders.insert(loads);
    std::sort(loads.begin(), loads.end());
    EXPECT_EQ(loads, (Names{"1", "2", "3", "4", "5"}));
    if (block % 3 == 0) {
      first_systems.insert(points[block * 5].system);
    }
  }
  EXPECT_GT(orders.size(), 20U);
  EXPECT_EQ(first_systems.size(), 3U) << "a system has the same place in every repeat";
  EXPECT_EQ(points.back().conditions, points.front().conditions);
  EXPECT_EQ(points.back().repeat, 21U);
}

TEST(Points, TheSeedDecidesTheOrder) {
  EXPECT_EQ(names_of(points_of(kThree, 7)), names_of(points_of(kThree, 7)));
  EXPECT_NE(names_of(points_of(kThree, 7)), names_of(points_of(kThree, 8)));
  // Written down, so that an interrupted sweep goes on in its order after an update.
  EXPECT_EQ(names_of(points_of("systems = [\"libraft\"]\nrate = [1, 2, 3, 4]")),
            (Names{"libraft-open-2-r1", "libraft-open-3-r1", "libraft-open-4-r1",
                   "libraft-open-1-r1", "libraft-open-2-r2"}));
}

TEST(Points, NamesThatNoFileTakesAreRefused) {
  const auto error_of = [](const std::string& text) {
    const auto points = points_in_order(parse(text).value(), 1);
    return points ? "" : points.error();
  };
  EXPECT_NE(error_of("systems = [\"libraft\"]\nrate = 1\nset = [\"a=1,b=2\", \"a=1;b=2\"]")
                .find("two points would be called libraft-open-1-set-a=1_b=2-r1"),
            std::string::npos);
  EXPECT_NE(error_of("systems = [\"libraft\"]\nrate = 1\nset = [\"" + std::string(300, 'a') + "\"]")
                .find("too long"),
            std::string::npos);
  std::string many;
  for (int i = 1; i <= 200; ++i) {
    many += std::to_string(i) + ",";
  }
  EXPECT_EQ(error_of("systems = [\"libraft\"]\nrate = [" + many + "]\nburst = [" + many + "]"),
            "more than 10000 points; shorten its lists");
}

TEST(Plan, HasOneTargetWithAUnit) {
  EXPECT_EQ(parse("systems = ['libraft']\np99 = '100ms'")->systems[0].settings.at(0).option, "p99");
  EXPECT_EQ(error_of("p99 = 100"), "p.toml:1: p99: needs a unit; example: p99 = \"100ms\"");
  EXPECT_EQ(error_of("p99_9 = ['1s']"), "p.toml:1: p99_9: one value for the whole sweep, no list");
  EXPECT_EQ(error_of("[libraft]\np99 = '1s'"),
            "p.toml:2: p99: a target holds for all systems; move it above the first table");
  EXPECT_EQ(error_of("out = 'x'"),
            "p.toml:1: out: is not part of a plan; pass --out on the command line");
}

TEST(Plan, WarnsOfAListThatLooksLikeOneNumber) {
  const auto warnings = [](const std::string& line) {
    ::testing::internal::CaptureStderr();
    EXPECT_TRUE(parse("systems = ['libraft']\n" + line).ok());
    return ::testing::internal::GetCapturedStderr();
  };
  EXPECT_EQ(warnings("rate = [5000, 12,500]"),
            "raftperf: warning: p.toml:2: rate: 12,500 is read as separate values; for one value "
            "write 12500, else put a space after the comma\n");
  EXPECT_EQ(warnings("rate = [12, 500]"), "");
  EXPECT_EQ(warnings("rate = [100,200,500]"), "");
}

}  // namespace
}  // namespace raftperf::sweep
