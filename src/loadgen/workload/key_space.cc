// SPDX-License-Identifier: Apache-2.0
#include "workload/key_space.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

#include "base/check.h"
#include "base/enum_name.h"
#include "base/random.h"

namespace raftperf::load {
namespace {

// A bucket spans at most 1/128 of its first rank, so every key's probability is within 0.4 % of
// the exact one, and 100 million keys need fewer than 2,000 buckets.
constexpr std::uint64_t kResolution = 128;
constexpr std::uint64_t kScatterPrime = 2'654'435'761;  // Coprime to every number of keys.
constexpr std::uint64_t kSplitMixStep = 0x9E3779B97F4A7C15;

/// The sum of rank^-exponent over a bucket; for several ranks, by the integral.
double weight_of(std::uint64_t first, std::uint64_t size) {
  constexpr double kPower = 1 - KeySpace::kZipfianExponent;
  const double from = static_cast<double>(first) + 0.5;
  return size == 1 ? std::pow(from + 0.5, -KeySpace::kZipfianExponent)
                   : (std::pow(from + static_cast<double>(size), kPower) - std::pow(from, kPower)) /
                         kPower;
}

}  // namespace

std::string_view to_string(KeyDistribution distribution) noexcept {
  return enum_name(distribution, {"uniform", "zipfian", "sequential"});
}

// The seed is scrambled so that keys are independent of values, reads and Poisson arrivals.
KeySpace::KeySpace(std::uint64_t keys, KeyDistribution distribution, std::uint64_t seed)
    : keys_(keys), distribution_(distribution), seed_(scramble(~seed)) {
  CHECK(keys >= 1 && keys <= kKeysMax);
  if (distribution == KeyDistribution::kZipfian) {
    build_zipfian();
  }
}

std::uint64_t KeySpace::key(std::uint64_t k) const noexcept {
  if (distribution_ == KeyDistribution::kSequential) {
    return k % keys_;
  }
  const std::uint64_t bits = scramble(seed_ + k * kSplitMixStep);
  if (distribution_ == KeyDistribution::kUniform) {
    return bits % keys_;
  }
  // The product's high half selects the bucket, and its low half decides on the alias.
  const std::uint64_t draw = (bits >> 32U) * buckets_.size();
  const Bucket& drawn = buckets_[draw >> 32U];
  const Bucket& bucket =
      static_cast<std::uint32_t>(draw) < drawn.keep_below ? drawn : buckets_[drawn.alias];
  return key_of_rank(bucket.first + (((bits & 0xFFFFFFFFU) * bucket.size) >> 32U));
}

std::uint64_t KeySpace::key_of_rank(std::uint64_t rank) const noexcept {
  return rank * kScatterPrime % keys_;
}

void KeySpace::build_zipfian() {
  std::vector<double> weights;
  for (std::uint64_t first = 0; first < keys_; first += buckets_.back().size) {
    const std::uint64_t size = std::clamp<std::uint64_t>(first / kResolution, 1, keys_ - first);
    buckets_.push_back({.first = static_cast<std::uint32_t>(first),
                        .size = static_cast<std::uint32_t>(size),
                        .alias = static_cast<std::uint32_t>(buckets_.size())});
    weights.push_back(weight_of(first, size));
  }
  build_aliases(std::move(weights));
}

// Vose's alias method. Buckets that are left over remain their own alias.
void KeySpace::build_aliases(std::vector<double> weights) {
  const double mean =
      std::accumulate(weights.begin(), weights.end(), 0.0) / static_cast<double>(weights.size());
  std::vector<std::uint32_t> light;
  std::vector<std::uint32_t> heavy;
  for (std::uint32_t i = 0; i < weights.size(); ++i) {
    weights[i] /= mean;
    (weights[i] < 1 ? light : heavy).push_back(i);
  }
  while (!light.empty() && !heavy.empty()) {
    const std::uint32_t filled = light.back();
    const std::uint32_t donor = heavy.back();
    light.pop_back();
    buckets_[filled].keep_below = static_cast<std::uint32_t>(weights[filled] * 0x1p32);
    buckets_[filled].alias = donor;
    weights[donor] -= 1 - weights[filled];
    if (weights[donor] < 1) {
      heavy.pop_back();
      light.push_back(donor);
    }
  }
}

}  // namespace raftperf::load
