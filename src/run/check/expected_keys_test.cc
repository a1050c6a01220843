// SPDX-License-Identifier: Apache-2.0
#include "check/expected_keys.h"

#include <gtest/gtest.h>

#include <set>

namespace raftperf::run {
namespace {

TEST(ExpectedKeys, AreTheAcknowledgedWritesEachOnceAndSpreadFromTheStart) {
  const auto expected = ExpectedKeys::of_writes(
      {.run = {{.numbers = {100, 200}, .unknown = {{110, 120}}, .refused = {{199, 200}}},
               {.numbers = {500, 511}}}});
  ASSERT_EQ(expected.size(), 100U);
  std::set<std::uint64_t> keys;
  for (std::uint64_t position = 0; position < expected.size(); ++position) {
    keys.insert(expected.key_at(position));
    EXPECT_TRUE(position != 15 || *keys.rbegin() >= 500);
  }
  EXPECT_EQ(keys.size(), 100U);
  EXPECT_EQ(*keys.lower_bound(110), 120U);
  EXPECT_EQ(*keys.lower_bound(199), 500U);
  EXPECT_EQ(*keys.rbegin(), 510U);
}

TEST(ExpectedKeys, BeginWithTheOverwrittenKeyInItsOwnStream) {
  auto expected = ExpectedKeys::of_writes({.id = 7, .run = {{.numbers = {100, 102}}}});
  expected.add_overwritten_key(9);
  ASSERT_EQ(expected.size(), 3U);
  EXPECT_EQ((std::set{expected.key_at(1), expected.key_at(2)}),
            (std::set<std::uint64_t>{100, 101}));
  EXPECT_EQ(expected.value_of(expected.key_at(0)).stream, 9U);
  EXPECT_EQ(expected.value_of(100), (ExpectedValue{7, {100, 100}}));
}

TEST(ExpectedKeys, OfAHistoryHideNoWriteThatWasNotRead) {
  constexpr std::uint64_t kFirst = 1ULL << 40U;
  load::History history(kFirst);
  const auto hook = history.add_worker(1, 100);
  load::TimePoint now;
  const auto send = [&](OperationKind kind, std::uint64_t value,
                        load::Outcome outcome = load::Outcome::kOk) {
    load::Operation operation{.kind = kind, .value = value};
    hook->prepare(operation);
    now += std::chrono::nanoseconds(1);
    hook->ended({.outcome = outcome, .value = value}, now, now);
    return operation.key - kFirst;
  };
  EXPECT_EQ(send(OperationKind::kSet, 11), 0U);
  EXPECT_EQ(send(OperationKind::kSet, 12), 1U);
  EXPECT_EQ(send(OperationKind::kGet, 12), 1U);
  EXPECT_EQ(send(OperationKind::kSet, 13), 1U);
  EXPECT_EQ(send(OperationKind::kGet, 13), 1U);
  EXPECT_EQ(send(OperationKind::kSet, 14, load::Outcome::kUnknown), 1U);
  EXPECT_EQ(send(OperationKind::kSet, 15, load::Outcome::kUnknown), 2U);
  const auto expected = ExpectedKeys::of_history(history, {});
  EXPECT_EQ(expected.size(), 2U);
  EXPECT_EQ(expected.value_of(kFirst).values, (std::array<std::uint64_t, 2>{11, 11}));
  EXPECT_EQ(expected.value_of(kFirst + 1).values, (std::array<std::uint64_t, 2>{13, 14}));
  EXPECT_EQ(expected.sent().rewritten, (NumberSet{{kFirst + 1, kFirst + 2}}));
}

TEST(ExpectedKeys, TakeTheSetThatEndedLastAlthoughItWasFirstSentEarlier) {
  constexpr std::uint64_t kFirst = 1ULL << 40U;
  load::History history(kFirst);
  const auto hook = history.add_worker(1, 100);
  const auto send = [&](OperationKind kind, std::uint64_t value, int sent_ns) {
    load::Operation operation{.kind = kind, .value = value};
    hook->prepare(operation);
    hook->ended({.value = value}, load::TimePoint(load::Duration(sent_ns)),
                load::TimePoint(load::Duration(9)));
  };
  send(OperationKind::kSet, 11, 5);
  send(OperationKind::kGet, 11, 6);
  send(OperationKind::kSet, 12, 1);
  ASSERT_EQ(history.keys(), 1U);
  EXPECT_EQ(ExpectedKeys::of_history(history, {}).value_of(kFirst).values.front(), 12U);
}

}  // namespace
}  // namespace raftperf::run
