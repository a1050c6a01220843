// SPDX-License-Identifier: Apache-2.0
#include "base/number_runs.h"

#include <gtest/gtest.h>

#include <array>
#include <functional>

#include "base/random.h"

namespace raftperf {
namespace {

constexpr std::uint64_t kNumbersEnd = 200;

NumberSet numbers_where(const std::function<bool(std::uint64_t)>& holds) {
  NumberSet set;
  for (std::uint64_t number = 0; number < kNumbersEnd; ++number) {
    if (holds(number)) {
      if (number == 0 || !holds(number - 1)) {
        set.push_back({number, number});
      }
      ++set.back().end;
    }
  }
  return set;
}

TEST(NumberRuns, AgreeWithCountingEachNumber) {
  for (std::uint64_t count = 0; count < 600; ++count) {
    NumberRuns runs;
    std::array<int, kNumbersEnd> times{};
    for (std::uint64_t i = 0; i < count; ++i) {
      const std::uint64_t number = scramble(1000 * count + i) % kNumbersEnd;
      runs.add(number);
      ++times.at(number);
    }
    const auto is_other = [count](auto n) { return scramble(count + n / 3) % 2 == 0; };
    const NumberSet other = numbers_where(is_other);
    ASSERT_EQ(runs.distinct(), numbers_where([&](auto n) { return times.at(n) > 0; }));
    ASSERT_EQ(runs.repeated(), numbers_where([&](auto n) { return times.at(n) > 1; }));
    ASSERT_EQ(difference(runs.distinct(), other),
              numbers_where([&](auto n) { return times.at(n) > 0 && !is_other(n); }));
    ASSERT_EQ(intersection(runs.distinct(), other),
              numbers_where([&](auto n) { return times.at(n) > 0 && is_other(n); }));
  }
}

}  // namespace
}  // namespace raftperf
