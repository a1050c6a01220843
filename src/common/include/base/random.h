// SPDX-License-Identifier: Apache-2.0
//
// Numbers that look random and depend on nothing but the one that they are made from: SplitMix64
// (Steele, Lea, Flood, "Fast splittable pseudorandom number generators", 2014).
#pragma once

#include <cmath>
#include <cstdint>

namespace raftperf {

/// Distinct numbers stay distinct.
constexpr std::uint64_t scramble(std::uint64_t x) noexcept {
  x = (x ^ (x >> 30U)) * 0xBF58476D1CE4E5B9;
  x = (x ^ (x >> 27U)) * 0x94D049BB133111EB;
  return x ^ (x >> 31U);
}

/// The i-th number of `seed`, exponentially distributed with a mean of 1.
inline double random_exponential(std::uint64_t seed, std::uint64_t i) noexcept {
  const std::uint64_t bits = scramble(seed + i * 0x9E3779B97F4A7C15);
  // Uniform in (0, 1], so that the logarithm is finite.
  return -std::log(static_cast<double>((bits >> 11U) + 1) * 0x1p-53);
}

}  // namespace raftperf
