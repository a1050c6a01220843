// SPDX-License-Identifier: Apache-2.0
#include "measure/service_failures.h"

#include <gtest/gtest.h>

namespace raftperf::run {
namespace {

load::Summary summary_with(std::uint64_t scheduled, std::uint64_t errors, std::uint64_t timeouts) {
  load::Summary summary(std::chrono::seconds{1});
  summary.books.scheduled = scheduled;
  summary.books.unknown.at(static_cast<std::size_t>(load::Unknown::kTimeout)) = timeouts;
  summary.refused = errors;
  return summary;
}

TEST(Refusals, AreNotHiddenByATimeout) {
  EXPECT_TRUE(has_refused(summary_with(10'000, 1000, 1)));
  EXPECT_FALSE(has_refused(summary_with(10'000, 1000, 4000))) << "an overload explains them";
}

TEST(Refusals, TakeMoreThanOneErrorInAShortTrial) {
  EXPECT_FALSE(has_refused(summary_with(150, 1, 0)));
  EXPECT_TRUE(has_refused(summary_with(150, 15, 0)));
  EXPECT_FALSE(has_refused(summary_with(1'000'000, 15, 0)));
}

}  // namespace
}  // namespace raftperf::run
