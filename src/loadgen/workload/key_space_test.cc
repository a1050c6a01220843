// SPDX-License-Identifier: Apache-2.0
#include "workload/key_space.h"

#include <gtest/gtest.h>

#include <cmath>
#include <numeric>

#include "workload/workload.h"

namespace raftperf::load {
namespace {

constexpr std::uint64_t kDraws = 500'000;

/// Pearson's test, within four standard deviations on both sides.
void expect_fits(const std::vector<double>& counts, const std::vector<double>& weights) {
  const double scale = std::accumulate(counts.begin(), counts.end(), 0.0) /
                       std::accumulate(weights.begin(), weights.end(), 0.0);
  double chi_square = 0;
  for (std::size_t i = 0; i < counts.size(); ++i) {
    chi_square += std::pow(counts[i] - scale * weights[i], 2) / (scale * weights[i]);
  }
  const auto freedom = static_cast<double>(counts.size() - 1);
  EXPECT_NEAR(chi_square, freedom, 4 * std::sqrt(2 * freedom));
}

TEST(KeySpace, UniformKeysAreUniformAmongReadsAndAmongWrites) {
  for (const std::uint64_t seed : {0U, 1U}) {
    const Workload workload({.read_percent = 50, .salt = seed, .keys = 1000});
    std::vector<double> counts(2000);
    for (std::uint64_t k = 0; k < kDraws; ++k) {
      ++counts.at(2 * workload.operation(k, 0, 0).key + (workload.is_read(k) ? 1 : 0));
    }
    expect_fits(counts, std::vector<double>(2000, 1));
  }
}

TEST(KeySpace, ZipfianKeysFollowThePowerLaw) {
  for (const std::uint64_t keys : {2U, 100U, 5000U}) {
    const KeySpace space(keys, KeyDistribution::kZipfian, 7);
    std::vector<double> weights(keys);
    for (std::uint64_t rank = 0; rank < keys; ++rank) {
      weights.at(space.key_of_rank(rank)) = std::pow(static_cast<double>(rank + 1), -0.99);
    }
    std::vector<double> counts(keys);
    for (std::uint64_t k = 0; k < kDraws; ++k) {
      ++counts.at(space.key(k));
    }
    expect_fits(counts, weights);
  }
}

TEST(KeySpace, TheHottestOfAHundredMillionKeysHasItsShare) {
  const KeySpace space(KeySpace::kKeysMax, KeyDistribution::kZipfian, 7);
  double hottest = 0;
  for (std::uint64_t k = 0; k < kDraws; ++k) {
    hottest += space.key(k) == space.key_of_rank(0) ? 1 : 0;
  }
  constexpr double kHarmonic = 20.8029;  // zeta(0.99) + 100 * (10^8)^0.01
  EXPECT_NEAR(hottest, kDraws / kHarmonic, 4 * std::sqrt(hottest));
}

TEST(KeySpace, SequentialKeysWrapAround) {
  const KeySpace space(3, KeyDistribution::kSequential, 7);
  std::uint64_t k = 0;
  for (const std::uint64_t key : {0U, 1U, 2U, 0U, 1U}) {
    EXPECT_EQ(space.key(k++), key);
  }
}

TEST(KeySpace, TheSeedChangesRandomKeys) {
  for (const auto distribution : {KeyDistribution::kUniform, KeyDistribution::kZipfian}) {
    EXPECT_NE(KeySpace(1'000'000, distribution, 1).key(5),
              KeySpace(1'000'000, distribution, 2).key(5));
    EXPECT_EQ(KeySpace(1, distribution, 1).key(5), 0U);
  }
}

}  // namespace

}  // namespace raftperf::load
