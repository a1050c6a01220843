// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <iterator>
#include <vector>

#include "base/check.h"
#include "base/random.h"

namespace raftperf::experiment {

/// Unlike the standard distributions, it gives the same numbers with every C++ library.
class SeededRandom {
 public:
  explicit SeededRandom(std::uint64_t seed) : state_(scramble(seed)) {}

  /// Both bounds are included.
  std::int64_t between(std::int64_t low, std::int64_t high) {
    CHECK(low <= high);
    state_ += 0x9E3779B97F4A7C15;
    return low +
           static_cast<std::int64_t>(scramble(state_) % static_cast<std::uint64_t>(high - low + 1));
  }
  /// Each doubling from `low`, which is at least 1, is as likely as any other.
  std::int64_t of_any_size(std::int64_t low, std::int64_t high) {
    low = std::max<std::int64_t>(low, 1);
    high = std::max(high, low);
    const auto doublings = std::bit_width(static_cast<std::uint64_t>((high - 1) / low) | 1U);
    while (true) {
      const std::int64_t from = low << between(0, static_cast<std::int64_t>(doublings) - 1);
      if (const std::int64_t size = between(from, 2 * from); size <= high) {
        return size;
      }
    }
  }
  bool one_in(std::int64_t count) { return between(1, count) == 1; }
  /// REQUIRES: an item.
  template <typename Items>
  auto one_of(const Items& items) {
    return *std::next(items.begin(), between(0, std::ssize(items) - 1));
  }
  template <typename Item>
  void shuffle(std::vector<Item>& items) {
    for (auto left = std::ssize(items); left > 1; --left) {
      std::iter_swap(items.begin() + left - 1, items.begin() + between(0, left - 1));
    }
  }

 private:
  std::uint64_t state_;
};

}  // namespace raftperf::experiment
