// SPDX-License-Identifier: Apache-2.0
#include "analysis/system_pairs.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "analysis/trial.h"

namespace raftperf::analysis {
namespace {

constexpr std::size_t kTurnsMin = 3;
// Servers whose speed never varies would otherwise be ordered by a rounding error.
constexpr double kResolution = 1.01;

/// The trials of two systems, cut wherever the machine changed hands.
struct Turns {
  std::size_t count = 0;  ///< Of both together.
  /// Each turn's mean peak throughput, over the turns that have one.
  std::vector<double> peaks_a;
  std::vector<double> peaks_b;

  [[nodiscard]] bool interleaved() const { return count >= 2 * kTurnsMin; }
};

Turns turns_of(const std::vector<SweepRow>& rows, const SystemAnswer& a, const SystemAnswer& b,
               const Target& target) {
  Turns turns;
  const SystemAnswer* last = nullptr;
  const SystemAnswer* last_peak = nullptr;
  double in_turn = 0;
  for (const SweepRow& row : rows) {
    const SystemAnswer* own = row.conditions() == a.conditions   ? &a
                              : row.conditions() == b.conditions ? &b
                                                                 : nullptr;
    if (own == nullptr || row.trial.empty()) {
      continue;
    }
    turns.count += std::exchange(last, own) == own ? 0U : 1U;
    const Trial trial = judge_trial(row, target);
    if (!trial.is(Purpose::kPeak) || trial.outcome == Trial::Outcome::kInvalid ||
        !trial.saturated() || (trial.disturbed() && own->capacity->has_quiet_peaks)) {
      continue;
    }
    std::vector<double>& peaks = own == &a ? turns.peaks_a : turns.peaks_b;
    if (std::exchange(last_peak, own) != own) {
      peaks.push_back(0);
      in_turn = 0;
    }
    peaks.back() += (trial.achieved_per_s() - peaks.back()) / ++in_turn;
  }
  return turns;
}

/// For systems that ran at different times: a range is the only measure of the machine's drift.
PairRatio ratio_of_ranges(const RateRange& a, const RateRange& b) {
  return {a.estimate_per_s / b.estimate_per_s, a.low_per_s / b.high_per_s,
          a.high_per_s / b.low_per_s};
}

/// Independent errors add in squares (Zou and Donner 2008, Statist. Med. 27, 1693).
PairRatio ratio_of_intervals(const RateRange& a, const RateRange& b) {
  const auto down = [](const RateRange& of) { return std::log(of.estimate_per_s / of.low_per_s); };
  const auto up = [](const RateRange& of) { return std::log(of.high_per_s / of.estimate_per_s); };
  const double ratio = a.estimate_per_s / b.estimate_per_s;
  return {ratio, ratio / std::exp(std::hypot(down(a), up(b))),
          ratio * std::exp(std::hypot(up(a), down(b)))};
}

/// A figure that is only a lower bound leaves one end of the interval open, and so does one of a
/// system that was still warming up. Other programs disturb interleaved systems alike.
std::optional<PairRatio> opened(std::optional<PairRatio> pair, const SystemAnswer& a,
                                const SystemAnswer& b, Bound Capacity::*limit, bool interleaved) {
  const auto is_open = [&](const SystemAnswer& system) {
    const Bound bound = (*system.capacity).*limit;
    return system.unsettled ||
           (is_lower_bound(bound) && !(interleaved && bound == Bound::kInterference));
  };
  if (pair) {
    pair->low = is_open(b) ? 0 : pair->low;
    pair->high = is_open(a) ? HUGE_VAL : pair->high;
  }
  return pair;
}

std::optional<PairRatio> capacity_ratio(const Capacity& a, const Capacity& b, bool interleaved) {
  if (!a.confirmed || !b.confirmed || a.contradicted || b.contradicted || !a.within_target) {
    return std::nullopt;
  }
  const RateRange none{.high_per_s = b.failing_per_s.value_or(HUGE_VAL)};
  return interleaved && a.edge && b.edge
             ? ratio_of_intervals(*a.edge, *b.edge)
             : ratio_of_ranges(*a.within_target, b.within_target.value_or(none));
}

std::optional<PairRatio> throughput_ratio(const Capacity& a, const Capacity& b,
                                          const Turns& turns) {
  if (!a.throughput || !b.throughput) {
    return std::nullopt;
  }
  PairRatio pair = ratio_of_ranges(*a.throughput, *b.throughput);
  if (std::min(turns.peaks_a.size(), turns.peaks_b.size()) >= kTurnsMin) {
    pair = paired_ratio(turns.peaks_a, turns.peaks_b, kRepeatedLookConfidence).value_or(pair);
  }
  pair.low = std::min(pair.low, pair.ratio / kResolution);
  pair.high = std::max(pair.high, pair.ratio * kResolution);
  return pair;
}

void rank_by_pairs(Answer& answer) {
  std::vector<RankRange> ranks(answer.systems.size(), {1, answer.systems.size()});
  for (const SystemPair& pair : answer.pairs) {
    // The estimate of `a` is the higher one, so an interval that decides does so for `a`.
    if (pair.capacity && pair.capacity->decided()) {
      --ranks[pair.a].worst;
      ++ranks[pair.b].best;
    }
  }
  for (std::size_t i = 0; i < ranks.size(); ++i) {
    SystemAnswer& system = answer.systems[i];
    if (!system.capacity || !system.capacity->confirmed || system.capacity->contradicted) {
      continue;
    }
    system.ranks = ranks[i];
    if (ranks[i].best == ranks[i].worst &&
        (ranks.size() > 1 || !is_lower_bound(system.capacity->bound))) {
      system.rank = ranks[i].best;
    }
  }
}

}  // namespace

void compare_systems(const std::vector<SweepRow>& rows, Answer& answer) {
  if (!answer.unlike.empty() || !answer.violations.empty() ||
      answer.measurement_versions.size() > 1) {
    return;
  }
  for (std::size_t i = 0; i < answer.systems.size(); ++i) {
    for (std::size_t j = i + 1; j < answer.systems.size(); ++j) {
      const SystemAnswer& a = answer.systems[i];
      const SystemAnswer& b = answer.systems[j];
      if (!a.capacity || !b.capacity) {
        continue;
      }
      const Turns turns = turns_of(rows, a, b, answer.target);
      const bool interleaved = turns.interleaved();
      const auto capacity = capacity_ratio(*a.capacity, *b.capacity, interleaved);
      const auto throughput = throughput_ratio(*a.capacity, *b.capacity, turns);
      answer.pairs.push_back(
          {.a = i,
           .b = j,
           .interleaved = interleaved,
           .capacity = opened(capacity, a, b, &Capacity::bound, interleaved),
           .throughput = opened(throughput, a, b, &Capacity::throughput_bound, interleaved)});
    }
  }
  rank_by_pairs(answer);
}

}  // namespace raftperf::analysis
