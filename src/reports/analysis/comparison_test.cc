// SPDX-License-Identifier: Apache-2.0
#include "analysis/comparison.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "analysis/rows_for_test.h"

namespace raftperf::analysis {
namespace {

/// Repeats of one point whose p50 scatter by 2 % around `p50_us`; p99 is twice that.
std::vector<SweepRow> repeats(std::size_t count, double rate, std::int64_t p50_us) {
  constexpr std::array<std::int64_t, 5> kPermille{1000, 990, 1010, 980, 1020};
  std::vector<SweepRow> rows;
  for (std::size_t i = 0; i < count; ++i) {
    SweepRow row = comfortable(rate, p50_us * kPermille.at(i % 5) / 1000);
    row.durability = "memory";
    row.measurement_version = 1;
    rows.push_back(row);
  }
  return rows;
}

std::vector<SweepRow> operator+(std::vector<SweepRow> left, const std::vector<SweepRow>& right) {
  left.insert(left.end(), right.begin(), right.end());
  return left;
}

std::string_view verdict(const Effects& effects, Metric metric) {
  return effects.at(static_cast<std::size_t>(metric)).words();
}

std::string refusal(const Side& a, const Side& b) {
  const auto comparison = compare(a, b);
  return comparison ? "" : comparison.error();
}

TEST(Comparison, SaysWhatGotBetterAndWhatWouldHaveShown) {
  const auto found = compare({.rows = repeats(5, 1000, 500)}, {.rows = repeats(5, 1000, 400)});
  ASSERT_TRUE(found) << found.error();
  const Effect& p50 = found->together.front();
  EXPECT_EQ(p50.words(), "better");
  EXPECT_NEAR(*p50.change, 0.8, 0.01);
  EXPECT_LT(p50.interval->high, 0.85);
  EXPECT_LT(*p50.visible, 1.05);
  EXPECT_EQ(verdict(found->together, Metric::kAchieved), "no difference seen");
  EXPECT_EQ(verdict(found->together, Metric::kFailed), "no difference seen");
}

TEST(Comparison, ComparesReadsWithReadsAndWritesWithWrites) {
  const auto mixed = [](std::int64_t reads_us, std::uint64_t writes_ok) {
    auto rows = repeats(5, 1000, 500);
    for (SweepRow& row : rows) {
      row.reads_scheduled = row.reads_ok = 800;
      row.reads_p50_ns = row.reads_p99_ns = reads_us * 1000;
      row.writes_scheduled = 200;
      row.writes_ok = writes_ok;
      row.writes_p50_ns = row.writes_p99_ns = 1'000'000;
    }
    return rows;
  };
  const auto found = compare({.rows = mixed(300, 200)}, {.rows = mixed(200, 180)});
  ASSERT_TRUE(found) << found.error();
  EXPECT_EQ(verdict(found->together, Metric::kReadsP99), "better");
  EXPECT_EQ(verdict(found->together, Metric::kWritesP50), "cannot tell: failed")
      << "a tenth of them";
  const auto without = compare({.rows = repeats(5, 1000, 500)}, {.rows = repeats(5, 1000, 400)});
  EXPECT_FALSE(applies(Metric::kReadsP50, without->together.at(4)));
}

TEST(Comparison, ThreeRepeatsTellNothingAloneAndSomethingTogether) {
  const auto a = repeats(3, 1000, 500) + repeats(3, 2000, 600);
  const auto b = repeats(3, 1000, 600) + repeats(3, 2000, 720);
  const auto alone = compare({.rows = a}, {.rows = repeats(3, 1000, 600)});
  EXPECT_EQ(verdict(alone->together, Metric::kP50), "cannot tell: runs");
  const auto both = compare({.rows = a}, {.rows = b});
  ASSERT_EQ(both->points.size(), 2U);
  EXPECT_EQ(verdict(both->points.front().effects, Metric::kP50), "cannot tell: runs");
  EXPECT_EQ(verdict(both->together, Metric::kP50), "worse");
}

TEST(Comparison, BetterHereAndWorseThereIsMixed) {
  const auto found = compare({.rows = repeats(5, 1000, 500) + repeats(5, 2000, 600)},
                             {.rows = repeats(5, 1000, 400) + repeats(5, 2000, 900)});
  EXPECT_EQ(verdict(found->together, Metric::kP50), "mixed");
}

TEST(Comparison, InvalidRigsNeverCount) {
  auto b = repeats(5, 1000, 500);
  for (SweepRow row : repeats(20, 1000, 5)) {
    row.rig = RigStatus::kInvalid;
    b.push_back(row);
  }
  const auto found = compare({.rows = repeats(5, 1000, 500)}, {.rows = b});
  EXPECT_EQ(found->points.front().runs_b, 5U);
  EXPECT_EQ(verdict(found->together, Metric::kP50), "no difference seen");
  EXPECT_EQ(found->notes.front(), "20 runs of B left out: measurement INVALID");
}

TEST(Comparison, PercentilesOfWhatIsLeftAreNoProgress) {  // C41
  auto b = repeats(5, 1000, 100);
  for (SweepRow& row : b) {
    row.scheduled = 30'000;
    row.ok = 20'000;
  }
  const auto found = compare({.rows = repeats(5, 1000, 500)}, {.rows = b});
  EXPECT_EQ(verdict(found->together, Metric::kP50), "cannot tell: failed");
  EXPECT_EQ(verdict(found->together, Metric::kP99), "cannot tell: failed");
  EXPECT_EQ(verdict(found->together, Metric::kFailed), "worse");

  // A side whose slow ones failed and that is slower all the same would be slower still with them.
  const auto back = compare({.rows = b}, {.rows = repeats(5, 1000, 50)});
  EXPECT_EQ(verdict(back->together, Metric::kP99), "better");
}

TEST(Comparison, ASingleOptionOrSystemIsTheChange) {
  auto a = repeats(5, 1000, 500);
  auto b = repeats(5, 1000, 500);
  for (SweepRow& row : b) {
    row.variant = "set=pipeline=4 timeout=1s";
    row.system = "y";
  }
  const auto found = compare({.rows = a}, {.rows = b});
  ASSERT_TRUE(found) << found.error();
  ASSERT_EQ(found->changes.size(), 3U);
  EXPECT_EQ(found->changes[0].what, "set");
  EXPECT_EQ(found->changes[0].a, "default");
  EXPECT_EQ(found->changes[0].b, "pipeline=4");
  EXPECT_EQ(found->changes[1].what, "system");

  // With two values on one side nobody knows which of them is meant.
  b.front().variant = "set=pipeline=8 timeout=1s";
  EXPECT_EQ(refusal({.rows = a}, {.rows = b}),
            "no point is in A and in B: set is default in A and pipeline=4, pipeline=8 in B");
}

TEST(Comparison, AnotherPromiseIsComparedOnlyIfChosen) {
  auto a = repeats(5, 1000, 500);
  auto b = repeats(5, 1000, 900);
  for (SweepRow& row : b) {
    row.durability = "fsync";
  }
  EXPECT_EQ(refusal({.rows = a}, {.rows = b}),
            "no point is in A and in B: durability is memory in A and fsync in B; if that is what "
            "you compare: --between durability=memory durability=fsync");
  const std::vector<SweepRow> one_folder = a + b;
  const auto chosen = compare({.rows = one_folder, .only = "durability=memory"},
                              {.rows = one_folder, .only = "durability=fsync"});
  ASSERT_TRUE(chosen) << chosen.error();
  EXPECT_EQ(chosen->changes.front().b, "fsync");
  EXPECT_EQ(verdict(chosen->together, Metric::kP50), "worse");
  EXPECT_EQ(choices_in(one_folder),
            (std::vector<std::string>{"durability=fsync", "durability=memory"}));
}

// Two systems of one sweep, each with the cap that it has by default.
TEST(Comparison, DefaultCapsKeepNobodyFromComparing) {
  auto a = repeats(5, 1000, 500);
  auto b = repeats(5, 1000, 900);
  for (std::size_t i = 0; i < 5; ++i) {
    a[i].max_inflight = 1000;
    b[i].max_inflight = 400;
    b[i].system = "y";
  }
  const auto found = compare({.rows = a}, {.rows = b});
  ASSERT_TRUE(found) << found.error();
  EXPECT_EQ(verdict(found->together, Metric::kP50), "worse");
  EXPECT_EQ(found->changes.front().what, "system");
  ASSERT_EQ(found->unlike.size(), 1U);
  EXPECT_EQ(found->unlike.front().what, "max_inflight");
  EXPECT_EQ(found->unlike.front().b, "400");

  for (SweepRow& row : b) {
    row.variant = "max_inflight=400";
  }
  const auto chosen = compare({.rows = a}, {.rows = b});
  ASSERT_TRUE(chosen) << chosen.error();
  EXPECT_EQ(chosen->changes.front().what, "max_inflight") << "named once";
  EXPECT_TRUE(chosen->unlike.empty());
}

TEST(Comparison, WhatMakesItUnfairIsNamed) {
  auto a = repeats(5, 1000, 500);
  auto b = repeats(5, 1000, 500);
  for (std::size_t i = 0; i < 5; ++i) {
    a[i].start_utc = "2026-12-01T10:0" + std::to_string(i) + ":00.000Z";
    b[i].start_utc = "2026-12-01T11:0" + std::to_string(i) + ":00.000Z";
    b[i].placement = "elsewhere";
    a[i].machine = "small";
    b[i].machine = "large";
  }
  Side of_a{.rows = a};
  Side of_b{.rows = b};
  const auto found = compare(of_a, of_b);
  ASSERT_EQ(found->unlike.size(), 3U);
  EXPECT_EQ(found->unlike[0].what, "machine");
  EXPECT_EQ(found->unlike[0].b, "large");
  EXPECT_EQ(found->unlike[1].what, "placement");
  EXPECT_EQ(found->unlike[2].what, "time") << "one after the other";
  EXPECT_EQ(found->unlike[2].a, "2026-12-01 10:00 to 10:04");
  of_b.rows[0].start_utc = "2026-12-01T10:02:30.000Z";
  EXPECT_NE(compare(of_a, of_b)->unlike.back().what, "time") << "interleaved";
}

TEST(Comparison, OnePayloadIsFairWhateverTheHeadersAre) {
  auto a = repeats(5, 1000, 500);
  auto b = repeats(5, 1000, 500);
  std::ranges::for_each(a, [](SweepRow& row) { row.request_bytes = 80; });
  std::ranges::for_each(b, [](SweepRow& row) { row.request_bytes = 142; });
  ASSERT_EQ(compare({.rows = a}, {.rows = b})->unlike.size(), 1U);
  EXPECT_EQ(compare({.rows = a}, {.rows = b})->unlike[0].what, "request");
  for (std::size_t i = 0; i < 5; ++i) {
    a[i].payload_bytes = b[i].payload_bytes = 64;
  }
  EXPECT_TRUE(compare({.rows = a}, {.rows = b})->unlike.empty());
}

TEST(Comparison, AnotherClusterOrAnotherBuildIsUnfair) {
  auto a = repeats(5, 1000, 500);
  auto b = repeats(5, 1000, 500);
  for (std::size_t i = 0; i < 5; ++i) {
    a[i].build = "GNU 12.2.0 Release";
    b[i].build = "GNU 12.2.0 Debug";
    a[i].nodes = 3;
    b[i].nodes = 5;
    a[i].cluster = "10.0.0.1:7000 10.0.0.2:7000 10.0.0.3:7000";
    b[i].cluster = "10.0.0.1:7000 10.0.0.2:7000 10.0.0.3:7000 10.0.0.4:7000 10.0.0.5:7000";
  }
  const auto found = compare({.rows = a}, {.rows = b});
  ASSERT_TRUE(found) << found.error();
  EXPECT_TRUE(found->changes.empty());
  ASSERT_EQ(found->unlike.size(), 3U);
  EXPECT_EQ(found->unlike[0].what, "nodes");
  EXPECT_EQ(found->unlike[0].b, "5");
  EXPECT_EQ(found->unlike[1].what, "hosts");
  EXPECT_EQ(found->unlike[2].what, "build");
  EXPECT_EQ(found->unlike[2].b, "GNU 12.2.0 Debug");

  // Who asks for it knows it; and another port of the same machines is no other cluster.
  for (SweepRow& row : b) {
    row.cluster = "10.0.0.3:8000 10.0.0.2:8000 10.0.0.1:8000";
    row.build = a.front().build;
  }
  const auto chosen = compare({.rows = a, .only = "nodes=3"}, {.rows = b, .only = "nodes=5"});
  ASSERT_TRUE(chosen) << chosen.error();
  EXPECT_TRUE(chosen->unlike.empty());
  EXPECT_EQ(chosen->changes.front().what, "nodes");
}

TEST(Comparison, AnotherVersionOfTheSystemIsTheChange) {
  auto a = repeats(5, 1000, 500);
  auto b = repeats(5, 1000, 400);
  for (std::size_t i = 0; i < 5; ++i) {
    a[i].version = "0.15";
    b[i].version = "0.16";
  }
  const auto found = compare({.rows = a}, {.rows = b});
  ASSERT_TRUE(found) << found.error();
  EXPECT_TRUE(found->unlike.empty());
  ASSERT_EQ(found->changes.size(), 1U);
  EXPECT_EQ(found->changes.front().what, "version");
}

TEST(Comparison, RefusesWhatIsNone) {
  const auto rows = repeats(5, 1000, 500);
  auto newer = rows;
  auto invalid = rows;
  auto known = rows;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    newer[i].measurement_version = 2;
    invalid[i].rig = RigStatus::kInvalid;
    known[i].start_utc = "2026-12-01T10:0" + std::to_string(i) + ":00.000Z";
  }
  EXPECT_EQ(refusal({.rows = rows}, {.rows = newer}),
            "runs of measurement versions 1, 2: numbers can be compared only within one "
            "(CHANGELOG.md, Measurement)");
  EXPECT_EQ(refusal({.rows = invalid}, {.rows = rows}),
            "A has no run that could be compared: 5 left out: " + std::string(kInvalidRig));
  for (SweepRow& row : invalid) {
    row.rig_reasons = conclude::Codes("made_up_code");
  }
  EXPECT_TRUE(refusal({.rows = rows}, {.rows = invalid}).ends_with(" (made_up_code)"));
  EXPECT_EQ(refusal({.rows = known}, {.rows = known}), "5 runs are in A and in B");
  EXPECT_EQ(refusal({.rows = rows}, {.rows = repeats(5, 2000, 500)}),
            "no point is in A and in B: rate is 1000 in A and 2000 in B");
}

}  // namespace
}  // namespace raftperf::analysis
