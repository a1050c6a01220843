// SPDX-License-Identifier: Apache-2.0
#include "base/result.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>

namespace raftperf {
namespace {

Result<void> check_even(int number) {
  return number % 2 == 0 ? Result<void>() : Error{std::to_string(number) + " is odd"};
}

/// A value that can only be moved.
Result<std::unique_ptr<int>> half(int number) {
  TRY(check_even(number));
  return std::make_unique<int>(number / 2);
}

Result<std::string> sum_of_halves(int a, int b) {
  TRY_ASSIGN(const auto first, half(a));
  std::unique_ptr<int> second;
  TRY_ASSIGN(second, half(b));
  return std::to_string(*first + *second);
}

/// Template arguments have commas of their own.
Result<void> one_of_a_pair(const std::string& error) {
  TRY(std::pair<int, Result<void>>(1, error.empty() ? Result<void>() : Error{error}).second);
  return {};
}

TEST(Try, GoesOnWithTheValue) { EXPECT_EQ(sum_of_halves(4, 6).value(), "5"); }

TEST(Try, ReturnsTheErrorAsItIs) {
  EXPECT_EQ(sum_of_halves(3, 6).error(), "3 is odd");
  EXPECT_EQ(sum_of_halves(4, 5).error(), "5 is odd");
}

TEST(Try, TakesAnExpressionWithCommas) {
  EXPECT_TRUE(one_of_a_pair("").ok());
  EXPECT_EQ(one_of_a_pair("no").error(), "no");
}

TEST(Try, DoesNotMoveFromAVariable) {
  const auto try_twice = [](Result<std::string> text) -> Result<std::string> {
    TRY(text);
    TRY_ASSIGN(const std::string first, text);
    return first + text.value();
  };
  EXPECT_EQ(try_twice(std::string("again")).value(), "againagain");
  EXPECT_EQ(try_twice(Error{"no"}).error(), "no");
}

}  // namespace
}  // namespace raftperf
