// SPDX-License-Identifier: Apache-2.0
#include "analysis/confirmation.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <vector>

#include "analysis/hold_fit.h"

namespace raftperf::analysis {

std::optional<HeldRate> held_rate(std::span<const Trial> trials, int passes) {
  std::vector<const Trial*> passed;
  for (const Trial& trial : trials) {
    if (trial.is_held() && trial.passed()) {
      passed.push_back(&trial);
    }
  }
  std::ranges::sort(passed, std::greater<>(), &Trial::rate_per_s);
  const Trial* failed = lowest_failed_hold(trials);
  HeldRate held{.measure_s = HUGE_VAL};
  for (std::size_t i = 0; i < passed.size(); ++i) {
    held = {.rate_per_s = passed[i]->rate_per_s,
            .passes = held.passes + 1,
            .measure_s = std::min(held.measure_s, passed[i]->row->measure_s.value_or(0)),
            .max_inflight = std::max(held.max_inflight, passed[i]->row->max_inflight)};
    const bool is_last_at_rate =
        i + 1 == passed.size() || passed[i + 1]->rate_per_s < held.rate_per_s;
    if (is_last_at_rate && held.passes >= passes &&
        (failed == nullptr || held.rate_per_s < failed->rate_per_s)) {
      return held;
    }
  }
  return std::nullopt;
}

std::optional<HeldRate> confirmed_rate(std::span<const Trial> trials, const Target& target) {
  auto held = held_rate(trials, kHoldPassesMin);
  if (held) {
    held->rate_per_s =
        std::min(held->rate_per_s, rounded_rate(HoldFit(trials, target).safe_rate()));
  }
  return held;
}

const Trial* lowest_failed_hold(std::span<const Trial> trials) {
  const Trial* lowest = nullptr;
  for (const Trial& trial : trials) {
    if (trial.is_held() && !trial.passed() &&
        (lowest == nullptr || trial.rate_per_s < lowest->rate_per_s)) {
      lowest = &trial;
    }
  }
  return lowest;
}

}  // namespace raftperf::analysis
