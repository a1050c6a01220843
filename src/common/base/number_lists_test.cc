// SPDX-License-Identifier: Apache-2.0
#include "base/number_lists.h"

#include <gtest/gtest.h>

namespace raftperf {
namespace {

TEST(NumberLists, ThousandsAndDecimalCommasHaveASecondReading) {
  EXPECT_EQ(as_one_number("12,500"), "12500");
  EXPECT_EQ(as_one_number("1,250,500"), "1250500");
  EXPECT_EQ(as_one_number("1,5k"), "1.5k");
  EXPECT_EQ(as_one_number("12,25M"), "12.25M");
  for (const char* list : {"", ",", "5k", "1k,5k", "500,1k", "10,20", "100,200,500", "1,2,5k"}) {
    EXPECT_EQ(as_one_number(list), std::nullopt) << list;
  }
}

}  // namespace
}  // namespace raftperf
