// SPDX-License-Identifier: Apache-2.0
#include "measure/slice_order.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <map>

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;

TEST(TurnOrder, KeepsLoadedTimesTogetherAndVariesWhoFollowsWhom) {
  constexpr std::array<load::Duration, 4> kLengths{205ms, 210ms, 220ms, 900ms};
  std::array<load::Duration, 4> loaded{};
  std::map<std::pair<std::size_t, std::size_t>, int> successions;
  std::size_t last = 0;
  std::vector<SliceTaker> takers(loaded.size());
  for (std::size_t i = 0; i < loaded.size(); ++i) {
    takers[i].loaded = [&, i] {
      return loaded.at(i) < 60s ? std::optional(loaded.at(i)) : std::nullopt;
    };
    takers[i].run_slice = [&, i] {
      EXPECT_LT(loaded.at(i), std::ranges::min(loaded) + 200ms);
      loaded.at(i) += kLengths.at(i);
      ++successions[{std::exchange(last, i), i}];
    };
  }
  give_slices(takers, 1);
  EXPECT_GE(std::ranges::min(loaded), 60s);
  for (std::size_t next = 0; next < 3; ++next) {
    EXPECT_GT((successions[{3, next}]), 10) << next;
  }
}

}  // namespace
}  // namespace raftperf::run
