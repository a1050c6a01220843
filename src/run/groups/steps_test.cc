// SPDX-License-Identifier: Apache-2.0
#include "groups/steps.h"

#include <gtest/gtest.h>

namespace raftperf::groups {
namespace {

using Counts = std::vector<std::uint32_t>;

constexpr std::uint64_t kMiB = 1U << 20U;
constexpr std::uint64_t kMemory = 12'000 * kMiB;

Free with_memory(std::uint64_t bytes) { return {{{"memory", bytes}}}; }

/// The counts after each step, on a machine where so many groups use `used(count)` bytes.
template <typename Used>
Counts steps_to(std::uint32_t wanted, const Used& used) {
  Counts counts;
  std::optional<Room> room;
  for (std::uint32_t running = 1; running < wanted;) {
    const std::uint32_t next = next_count(running, wanted, room);
    if (next == running) {
      break;
    }
    counts.push_back(running = next);
    EXPECT_EQ(
        exhausted(with_memory(kMemory), with_memory(kMemory - std::min(kMemory, used(running)))),
        "")
        << running;
    room = estimate_room(with_memory(kMemory), with_memory(kMemory - used(running)), running);
  }
  EXPECT_LE(counts.size(), steps_max(wanted));
  return counts;
}

TEST(GroupSteps, TheLastIsTheLargestAndNoneHasOverAThousand) {
  const auto small = [](std::uint64_t count) { return count * kMiB / 4; };
  EXPECT_EQ(steps_to(2, small), Counts{2});
  EXPECT_EQ(steps_to(20, small), (Counts{5, 20}));
  EXPECT_EQ(steps_to(1000, small), (Counts{4, 16, 63, 250, 1000}));
  EXPECT_EQ(steps_to(4000, small), (Counts{4, 16, 63, 250, 1000, 2000, 3000, 4000}));
}

TEST(GroupSteps, ACountThatDoesNotFitEndsNearTheReserve) {
  const Counts counts =
      steps_to(1'000'000, [](std::uint64_t count) { return (count - 1) * 50 * kMiB; });
  EXPECT_GE(counts.back(), 170U);
  EXPECT_LE(counts.back(), 201U);
}

TEST(GroupSteps, GroupsThatGetMoreExpensiveDoNotTakeTheReserve) {
  EXPECT_LT(
      steps_to(5000,
               [](std::uint64_t count) { return count * 10 * kMiB + count * count * kMiB / 200; })
          .back(),
      5000U);
}

TEST(GroupSteps, TheScarcestResourceOfAnyNodeDecides) {
  const Free at_first{{{"memory", kMemory}, {"descriptors", 6000}},
                      {{"memory", kMemory}, {"descriptors", 600}}};
  const Free now{{{"memory", kMemory - kMiB}, {"descriptors", 5900}},
                 {{"memory", kMemory}, {"descriptors", 500}}};
  const Room room = estimate_room(at_first, now, 11).value();
  EXPECT_EQ(room.resource, "descriptors");
  EXPECT_EQ(room.groups, 51U);
  EXPECT_EQ(exhausted(at_first, {{}, {{"descriptors", 99}}}), "descriptors");
}

}  // namespace
}  // namespace raftperf::groups
