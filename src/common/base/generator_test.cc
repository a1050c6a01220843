// SPDX-License-Identifier: Apache-2.0
#include "base/generator.h"

#include <gtest/gtest.h>

#include <vector>

namespace raftperf {
namespace {

Generator<int> count_up(int from, int to, std::shared_ptr<int> reached) {
  for (int i = from; i < to; ++i) {
    *reached = i;
    co_yield i;
  }
}

Generator<int> with_nested(std::shared_ptr<int> reached) {
  co_yield count_up(0, 0, reached);
  co_yield count_up(1, 3, reached);
  co_yield 7;
}

TEST(Generator, YieldsTheValuesOfNestedGeneratorsInOrder) {
  Generator<int> numbers = with_nested(std::make_shared<int>());
  std::vector<int> all;
  while (const auto number = numbers.next()) {
    all.push_back(*number);
  }
  EXPECT_EQ(all, (std::vector{1, 2, 7}));
  EXPECT_FALSE(numbers.next());
}

TEST(Generator, RunsNoFurtherThanAskedAndCanBeAbandoned) {
  const auto reached = std::make_shared<int>();
  EXPECT_EQ(with_nested(reached).next(), 1);
  EXPECT_EQ(*reached, 1);
  EXPECT_EQ(reached.use_count(), 1);
}

}  // namespace
}  // namespace raftperf
