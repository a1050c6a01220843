// SPDX-License-Identifier: Apache-2.0
#include "fault/sign_of_life.h"

#include <gtest/gtest.h>

namespace raftperf::fault {
namespace {

using namespace std::chrono_literals;

constexpr std::chrono::steady_clock::time_point kFirstLook{1h};

TEST(SignOfLife, IsNotWhatTheNodeHadAppliedBeforeTheFirstLook) {
  SignOfLife sign;
  EXPECT_FALSE(sign.is_shown(kFirstLook, 3000));
  EXPECT_FALSE(sign.is_shown(kFirstLook + 1s, 3000));
}

TEST(SignOfLife, IsProgressAfterTheFirstMoments) {
  SignOfLife sign;
  EXPECT_FALSE(sign.is_shown(kFirstLook, 3000));
  EXPECT_FALSE(sign.is_shown(kFirstLook + 99ms, 3010));
  EXPECT_FALSE(sign.is_shown(kFirstLook + 100ms, 3010));
  EXPECT_TRUE(sign.is_shown(kFirstLook + 105ms, 3011));
}

}  // namespace
}  // namespace raftperf::fault
