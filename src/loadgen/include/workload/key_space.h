// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

namespace raftperf::load {

enum class KeyDistribution : std::uint8_t { kUniform, kZipfian, kSequential };

std::string_view to_string(KeyDistribution distribution) noexcept;

/// Maps an operation's number to a key in [0, keys), in constant time and bounded memory.
class KeySpace {
 public:
  static constexpr std::uint64_t kKeysMax = 100'000'000;
  static constexpr double kZipfianExponent = 0.99;  ///< YCSB's.

  /// REQUIRES: 1 <= keys <= kKeysMax.
  KeySpace(std::uint64_t keys, KeyDistribution distribution, std::uint64_t seed);

  [[nodiscard]] std::uint64_t key(std::uint64_t k) const noexcept;

  /// The Zipfian key of a popularity rank, from 0. A permutation that spreads out the hot keys.
  [[nodiscard]] std::uint64_t key_of_rank(std::uint64_t rank) const noexcept;

 private:
  /// Consecutive ranks that are drawn equally often, and their entry in the alias table.
  struct Bucket {
    std::uint32_t first = 0;
    std::uint32_t size = 0;
    std::uint32_t keep_below = 0;  ///< The probability of not taking the alias, in units of 2^-32.
    std::uint32_t alias = 0;
  };

  void build_zipfian();
  void build_aliases(std::vector<double> weights);

  std::uint64_t keys_;
  KeyDistribution distribution_;
  std::uint64_t seed_;
  std::vector<Bucket> buckets_;
};

}  // namespace raftperf::load
