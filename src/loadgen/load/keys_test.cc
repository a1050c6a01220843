// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include <map>
#include <set>

#include "load/hand_driven_for_test.h"
#include "load/history.h"

namespace raftperf::load {
namespace {

using Sequence = std::map<std::uint64_t, std::pair<OperationKind, std::uint64_t>>;

/// Kind and key of each operation, by its unique value.
Sequence sequence_of(const WorkloadOptions& workload, std::uint32_t workers) {
  Sequence sequence;
  for (std::uint32_t i = 0; i < workers; ++i) {
    HandDriven load({.stripe = {.worker = i, .workers = workers},
                     .slots = 5000,
                     .workload = workload,
                     .leader = 0});
    load.run(3000, [&](const Operation& operation) {
      sequence[operation.value] = {operation.kind, operation.key};
      return Completion{};
    });
  }
  return sequence;
}

TEST(Keys, AreTheSameForAnyNumberOfWorkers) {
  const WorkloadOptions workload{.kind = OperationKind::kSet,
                                 .read_percent = 50,
                                 .salt = 1,
                                 .keys = 500,
                                 .distribution = KeyDistribution::kZipfian};
  EXPECT_EQ(sequence_of(workload, 1).size(), 3000U);
  EXPECT_EQ(sequence_of(workload, 1), sequence_of(workload, 3));
}

TEST(Keys, AFastSystemGetsAllChainsOfAnOpenLoop) {
  for (const std::uint32_t workers : {1U, 3U}) {
    std::set<std::uint64_t> keys;
    for (const auto& each : sequence_of({.kind = OperationKind::kCompareAndSet}, workers)) {
      keys.insert(each.second.second);
    }
    EXPECT_EQ(keys.size(), 1000U);
    EXPECT_EQ(*keys.rbegin(), 999U);
  }
}

TEST(Keys, OfAHistoryOverlapWithinTheCheckersLimits) {
  History history(1U << 30U);
  HandDriven load({.mode = LoadMode::kClosed,
                   .slots = 10,
                   .workload = {.kind = OperationKind::kCompareAndSet, .read_percent = 50},
                   .leader = 0,
                   .hook = history.add_worker(10, 5000)});
  std::map<std::pair<TimePoint, std::uint64_t>, int> at_once;
  std::size_t recordable = 0;
  for (const Outcome outcome :
       {Outcome::kOk, Outcome::kUnknown, Outcome::kRejected, Outcome::kOk}) {
    load.run(250, [&](const Operation& operation) {
      ++at_once[{load.now(), operation.key}];
      const bool matters = outcome == Outcome::kOk ||
                           (outcome == Outcome::kUnknown && operation.kind != OperationKind::kGet);
      recordable += matters && operation.key >= history.first_key() ? 1U : 0U;
      return Completion{.outcome = outcome};
    });
  }
  EXPECT_EQ(
      std::ranges::max_element(at_once, {}, [](const auto& each) { return each.second; })->second,
      4);
  EXPECT_TRUE(history.truncated());
  EXPECT_EQ(history.parts().back().size(), recordable);
  std::vector<int> operations(history.keys());
  std::vector<int> unknown(history.keys());
  for (const HistoryEntry& entry : history.parts().back()) {
    ++operations.at(entry.key);
    unknown.at(entry.key) += entry.unknown ? 1 : 0;
  }
  EXPECT_NEAR(std::ranges::max(operations), 261, 5);
  EXPECT_EQ(std::ranges::max(unknown), 4);
}

TEST(Keys, OfAHistoryKeepTheValueThatAnOutageMayHaveLost) {
  History history(1U << 30U);
  const auto hook = history.add_worker(1, 5000);
  const auto send = [&hook](OperationKind kind, std::uint64_t value, TimePoint now) {
    Operation operation{.kind = kind, .value = value};
    hook->scheduled(0, now, 0, now);
    hook->prepare(operation);
    hook->ended({.value = value}, now, now);
    return operation.key;
  };
  const TimePoint start;
  const std::uint64_t key = send(OperationKind::kSet, 1, start);
  send(OperationKind::kGet, 1, start);
  EXPECT_EQ(send(OperationKind::kSet, 2, start + History::kOverwriteWithin), key);
  send(OperationKind::kGet, 2, start + History::kOverwriteWithin);
  EXPECT_NE(send(OperationKind::kSet, 3, start + 3 * History::kOverwriteWithin), key);
}

TEST(Keys, OfAHistoryStayWithSetsThatAreOfferedAgain) {
  constexpr std::uint32_t kSlots = 4;
  History history(1U << 30U);
  const auto hook = history.add_worker(kSlots, 5000);
  for (std::uint64_t attempt = 0; attempt < 100; ++attempt) {
    for (std::uint32_t slot = 0; slot < kSlots; ++slot) {
      Operation set{
          .id = OperationId(slot, attempt), .kind = OperationKind::kSet, .value = slot + 1};
      hook->prepare(set);
      EXPECT_EQ(set.key, history.first_key() + slot);
    }
  }
  EXPECT_EQ(history.keys(), kSlots);
}

TEST(Keys, StayThoseOfTheWorkloadIfALedgerRecordsTheWrites) {
  HandDriven load({.slots = 10,
                   .workload = {.kind = OperationKind::kSet, .keys = 3},
                   .leader = 0,
                   .numbering = {.stream = 9, .first = 100, .keeps_keys = true}});
  std::uint64_t number = 100;
  load.run(50, [&number](const Operation& operation) {
    EXPECT_LT(operation.key, 3U);
    EXPECT_EQ(operation.value, number++);
    return Completion{};
  });
  EXPECT_EQ(number, 150U);
}

}  // namespace

}  // namespace raftperf::load
