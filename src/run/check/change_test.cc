// SPDX-License-Identifier: Apache-2.0
#include "check/change.h"

#include <gtest/gtest.h>

#include <random>

#include "check/validity.h"

namespace raftperf::load {
namespace {

using namespace std::chrono_literals;

Summary closed_loop(std::size_t seconds) {
  Summary summary(60s);
  summary.mode = LoadMode::kClosed;
  summary.window = {.start = 0s, .end = std::chrono::seconds(seconds)};
  summary.books = {.scheduled = 10'000, .sent = 10'000, .ok = 10'000};
  return summary;
}

std::optional<Change> change_of(const std::vector<std::uint64_t>& per_second) {
  return find_throughput_change(closed_loop(per_second.size()), per_second);
}

TEST(Change, ASuddenDeclineHasItsSizeAndTimeAndIsNoDoubt) {
  const std::vector<std::uint64_t> completed{1000, 1020, 990, 1000, 1000, 410, 400, 395, 400};
  const RigJudgement judged = judge_rig(closed_loop(9), {.completed_by_second = completed});
  EXPECT_EQ(judged.status, RigStatus::kValid);
  EXPECT_EQ(judged.results.at(0).code, "changed");
  ASSERT_TRUE(judged.change);
  EXPECT_EQ(judged.change->before, 1000);
  EXPECT_EQ(judged.change->after, 400);
  EXPECT_EQ(judged.change->from_s, 5);
  EXPECT_EQ(judged.change->to_s, 5);
}

TEST(Change, ATrendSpansTheRun) {
  const auto change = change_of({1000, 940, 880, 820, 760, 700, 640, 580, 520, 460});
  ASSERT_TRUE(change);
  EXPECT_EQ(change->before, 940);
  EXPECT_EQ(change->after, 520);
  EXPECT_EQ(change->from_s, 0);
  EXPECT_EQ(change->to_s, 10);
}

TEST(Change, APauseThatPassesIsNone) {
  EXPECT_FALSE(change_of({1000, 1000, 1000, 0, 0, 1000, 1000, 1000, 1000}));
  EXPECT_FALSE(change_of({1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 0}));
  EXPECT_FALSE(change_of({1000, 300, 1000, 300, 1000, 300, 1000, 300, 1000, 300}));
  EXPECT_FALSE(change_of({1000, 1000, 1000, 800, 800, 800})) << "within the margin";
}

TEST(Change, OneStallIsNoChangeOfLatencyWhereverItFalls) {
  for (int from = 0; from <= 8; ++from) {
    Summary summary = closed_loop(12);
    summary.completed_in_window = summary.books.ok;
    summary.p50_warmup = 5ms;
    const Duration start = std::chrono::seconds(from);
    summary.pauses = {{.start = start, .end = start + 3s, .waiting_from = start}};
    for (int second = 0; second < 12; ++second) {
      const bool waits = second >= from && second < from + 3;
      summary.by_second.push_back({.p50 = waits ? 2000ms : 5ms, .p99 = 3s});
    }
    summary.p50_first_third = from <= 1 ? 2000ms : 5ms;
    summary.p50_last_third = from >= 8 ? 2000ms : 5ms;
    EXPECT_FALSE(find_p50_change(summary)) << from;
    const RigJudgement judged = judge_rig(summary, {});
    EXPECT_FALSE(judged.change) << from;
    EXPECT_EQ(std::ranges::count(judged.reasons, "drift", &Finding::code), 0) << from;
  }
}

TEST(Change, IsRarelyFoundInANoisySteadyRun) {
  std::mt19937_64 random(1);
  std::lognormal_distribution<double> noise(0, 0.15);
  int found = 0;
  for (int run = 0; run < 1000; ++run) {
    std::vector<std::uint64_t> completed(10);
    for (std::uint64_t& second : completed) {
      second = static_cast<std::uint64_t>(10'000 * noise(random));
    }
    found += change_of(completed) ? 1 : 0;
  }
  EXPECT_LE(found, 50);
}

TEST(Change, OfLatencyLateInTheRunIsFound) {
  Summary summary = closed_loop(30);
  for (int second = 0; second < 30; ++second) {
    summary.by_second.push_back({.p50 = second < 26 ? 1ms : 8ms, .p99 = 10ms});
  }
  const auto change = find_p50_change(summary);
  ASSERT_TRUE(change);
  EXPECT_EQ(change->before, 1000);
  EXPECT_EQ(change->after, 8000);
  EXPECT_EQ(change->from_s, 26);
}

}  // namespace
}  // namespace raftperf::load
