// SPDX-License-Identifier: Apache-2.0
#include "load/pauses.h"

#include <gtest/gtest.h>

namespace raftperf::load {
namespace {

using namespace std::chrono_literals;

constexpr Window kTenSeconds{.start = 1s, .end = 10s};

void answer_at_once(AnswerPauses& pauses, Duration at) {
  pauses.answered(at, [at] { return AnswerPauses::Answer{.due = at}; });
}

std::vector<Pause> answered_at(std::initializer_list<Duration> instants) {
  AnswerPauses pauses;
  for (const Duration at : instants) {
    answer_at_once(pauses, at);
  }
  return pauses.inside(kTenSeconds);
}

std::optional<Window> longest(const std::vector<std::vector<Pause>>& workers,
                              Duration least = 100ms) {
  const std::vector<Pause> pauses = common_pauses(workers, least);
  const auto found = std::ranges::max_element(pauses, {}, &Pause::length);
  return found == pauses.end() ? std::nullopt : std::optional(Window{found->start, found->end});
}

void expect_pause(const std::optional<Window>& pause, Duration start, Duration end) {
  ASSERT_TRUE(pause.has_value());
  EXPECT_EQ(pause->start, start);
  EXPECT_EQ(pause->end, end);
}

TEST(Outage, IsTheLongestPauseOfAllWorkersTogether) {
  const auto one = answered_at({2s, 5s, 6s, 10s});    // 2 to 5, 6 to 10
  const auto other = answered_at({1s, 4s, 7s, 10s});  // 1 to 4, 4 to 7, 7 to 10
  expect_pause(longest({one}), 6s, 10s);
  expect_pause(longest({one, other}), 7s, 10s);
  const auto busy = answered_at({1s, 2s, 3s, 4s, 5s, 6s, 7s, 8s, 9s, 10s});
  expect_pause(longest({one, other, busy}), 1s, 2s);
}

TEST(Outage, IsCutToTheWindow) {
  expect_pause(longest({answered_at({})}), 1s, 10s);
  expect_pause(longest({answered_at({500ms, 4s, 7s})}), 1s, 4s);
  expect_pause(longest({answered_at({500ms, 3s, 20s})}), 3s, 10s);
  EXPECT_FALSE(longest({answered_at({500ms, 4s, 7s})}, 4s));
}

TEST(Outage, BearsStampsThatGoBack) {
  AnswerPauses pauses;
  for (Duration at = 0s; at <= 10s; at += 90ms) {
    answer_at_once(pauses, at);
    answer_at_once(pauses, at - 50ms);  // another runtime's stamp, handed over later
  }
  EXPECT_FALSE(longest({pauses.inside(kTenSeconds)}));
}

TEST(Outage, DelaysTheReadsThatWaitedInItAndWereAnsweredFirst) {
  AnswerPauses pauses;
  answer_at_once(pauses, 1s);
  pauses.answered_without_service(1100ms, 1101ms);
  pauses.answered_without_service(1200ms, 2s);
  pauses.answered_without_service(1300ms, 2s);
  pauses.answered(2s, [] { return AnswerPauses::Answer{.due = 1s, .in_flight = 5}; });
  EXPECT_EQ(pauses.inside(kTenSeconds).front().delayed, 7U);
}

Window longest_unserved(const AnswerPauses& pauses) {
  return std::ranges::max(pauses.inside(kTenSeconds), {},
                          [](const Pause& each) { return each.end - each.unserved().start; })
      .unserved();
}

void fail_at_once(AnswerPauses& pauses, Duration from, Duration to) {
  for (Duration at = from; at <= to; at += 10ms) {
    pauses.became_due(at);
    pauses.failed(at, at);
    pauses.ended_otherwise();
  }
}

TEST(Outage, NeedsAnOperationThatWasDue) {
  AnswerPauses pauses;
  answer_at_once(pauses, 2s);
  pauses.became_due(5s);
  pauses.answered(5005ms, [] { return AnswerPauses::Answer{.due = 5s}; });
  expect_pause(longest_unserved(pauses), 5s, 5005ms);
}

TEST(Outage, IncludesRefusalsButNotTheQuietSpellAfterThem) {
  for (const Duration next : {3010ms, 8000ms}) {
    AnswerPauses pauses;
    pauses.expect_quiet_spells();
    answer_at_once(pauses, 1s);
    fail_at_once(pauses, 2s, 3s);
    answer_at_once(pauses, next);
    expect_pause(longest_unserved(pauses), 2s, next < 4s ? next : 3s);
  }
}

TEST(Outage, IsNotShortenedByAYoungOperationThatEndsBeforeThoseThatWait) {
  for (const bool is_trace : {false, true}) {
    AnswerPauses pauses;
    if (is_trace) {
      pauses.expect_quiet_spells();
    }
    answer_at_once(pauses, 2s);
    pauses.became_due(2008ms);
    fail_at_once(pauses, 3s, 3s);
    answer_at_once(pauses, 3005ms);
    expect_pause(longest_unserved(pauses), 2008ms, 3005ms);
  }
}

TEST(Pauses, WaitingBeginsWithTheFirstOperationAfterTheLastAnswer) {
  AnswerPauses pauses;
  answer_at_once(pauses, 2s);
  EXPECT_FALSE(pauses.waiting_from());
  pauses.became_due(2040ms);
  pauses.became_due(2050ms);
  EXPECT_EQ(pauses.waiting_from(), 2040ms);
  // The younger one is answered first.
  pauses.answered(2055ms, [] { return AnswerPauses::Answer{.due = 2050ms, .in_flight = 2}; });
  const Pause pause = pauses.inside(kTenSeconds).at(1);
  EXPECT_EQ(pause.start, 2s);
  EXPECT_EQ(pause.waiting_from, 2040ms);
  EXPECT_EQ(pause.end, 2055ms);
  EXPECT_EQ(pause.delayed, 2U);
}

TEST(Pauses, AFullListKeepsTheLongestAndTheNewestWithoutAllocating) {
  PauseList list;
  const Pause* const storage = list.all().data();
  constexpr int kMany = 100'000;
  for (int i = 0; i < kMany; ++i) {
    list.add({.start = i * 1s, .end = i * 1s + (i == 7 ? 900ms : 20ms)});
  }
  EXPECT_EQ(list.all().data(), storage);
  EXPECT_TRUE(std::ranges::is_sorted(list.all(), {}, &Pause::start));
  EXPECT_EQ(std::ranges::max(list.all(), {}, &Pause::length).start, 7s);
  EXPECT_EQ((list.all().end() - 4000)->start, (kMany - 4000) * 1s);
}

}  // namespace
}  // namespace raftperf::load
