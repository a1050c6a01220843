// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cmath>
#include <cstddef>

namespace raftperf::diagnose {

struct Coincidences {
  std::size_t hits = 0;
  std::size_t tries = 0;
};

/// The probability of at least so many hits, if each try hits with probability `each`.
inline double chance_of(Coincidences seen, double each) {
  if (seen.hits == 0 || each >= 1) {
    return 1;
  }
  const auto n = static_cast<double>(seen.tries);
  const double p = std::max(each, 1e-12);
  double log_term = n * std::log(p);  // of n hits, and downwards from there
  double total = 0;
  for (std::size_t hits = seen.tries; hits >= seen.hits; --hits) {
    total += std::exp(log_term);
    const auto k = static_cast<double>(hits);
    log_term += std::log(k / (n - k + 1) * (1 - p) / p);
  }
  return total;
}

}  // namespace raftperf::diagnose
