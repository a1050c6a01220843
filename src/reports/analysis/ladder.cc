// SPDX-License-Identifier: Apache-2.0
#include "analysis/ladder.h"

#include <algorithm>
#include <cmath>
#include <map>

namespace raftperf::analysis {
namespace {

// The interpolation is logarithmic, and a rate may have no slow operation at all.
constexpr double kExcessMin = 0.01;

/// Trials of one or more neighbouring rates, each weighted by its length.
struct Pool {
  double seconds = 0;
  double log_rate_sum = 0;
  double excess_sum = 0;

  [[nodiscard]] double log_rate() const { return log_rate_sum / seconds; }
  [[nodiscard]] double excess() const { return excess_sum / seconds; }

  void add(const Pool& other) {
    seconds += other.seconds;
    log_rate_sum += other.log_rate_sum;
    excess_sum += other.excess_sum;
  }
};

/// A stall hits whichever rate is running. So where a higher rate did better than a lower one, the
/// two are merged (centred isotonic regression; Oron and Flournoy 2017, Stat. Biopharm. Res. 9).
std::vector<Pool> rising_pools(std::span<const Rung> rungs, std::optional<std::uint64_t> without) {
  std::vector<Pool> pools;
  for (const Rung& rung : rungs) {
    const double log_rate = std::log(rung.rate_per_s);
    Pool pool;
    for (const Trial* trial : rung.trials) {
      const double seconds = trial->group == without ? 0 : trial->row->measure_s.value_or(0);
      pool.add({seconds, seconds * log_rate, seconds * trial->excess});
    }
    if (pool.seconds <= 0) {
      continue;
    }
    for (; !pools.empty() && pools.back().excess() > pool.excess(); pools.pop_back()) {
      pool.add(pools.back());
    }
    pools.push_back(pool);
  }
  return pools;
}

}  // namespace

Moments Rung::excess() const {
  std::vector<double> values(trials.size());
  std::ranges::transform(trials, values.begin(), &Trial::excess);
  return moments_of(values);
}

std::vector<Rung> rungs_of(std::span<const Trial> trials) {
  std::map<double, std::vector<const Trial*>> by_rate;
  for (const Trial& trial : trials) {
    by_rate[trial.rate_per_s].push_back(&trial);
  }
  std::vector<Rung> rungs;
  rungs.reserve(by_rate.size());
  for (auto& [rate, at_rate] : by_rate) {
    rungs.push_back({rate, std::move(at_rate)});
  }
  return rungs;
}

std::optional<double> estimated_limit_of(std::span<const Rung> rungs,
                                         std::optional<std::uint64_t> without) {
  const std::vector<Pool> pools = rising_pools(rungs, without);
  const auto above = std::ranges::upper_bound(pools, 1.0, {}, &Pool::excess);
  if (above == pools.begin()) {
    return std::nullopt;
  }
  if (above == pools.end()) {
    return rungs.back().rate_per_s;
  }
  const Pool& below = *(above - 1);
  const double from = std::log(std::max(below.excess(), kExcessMin));
  const double part = from / (from - std::log(above->excess()));
  return std::exp(std::lerp(below.log_rate(), above->log_rate(), part));
}

}  // namespace raftperf::analysis
