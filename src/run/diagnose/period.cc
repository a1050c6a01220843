// SPDX-License-Identifier: Apache-2.0
#include "diagnose/period.h"

#include <algorithm>
#include <cmath>

#include "diagnose/chance.h"

namespace raftperf::diagnose {
namespace {

constexpr std::size_t kNewestStalls = 400;  // Bounds the work; a long run has all of its newest.
constexpr std::size_t kNeighbours = 8;      // Other stalls that may lie within one period.
constexpr double kJitter = 0.04;            // A share of the period.
constexpr double kRecurringShareMin = 0.6;
constexpr double kChanceOfPerfectMax = 0.2;
constexpr double kChanceMax = 0.01;  // For all candidates together.

/// Stalls in quick succession, as when a leader and then its followers take a snapshot, are one.
std::vector<Span> joined(const std::vector<Span>& stalls) {
  std::vector<Span> groups;
  double previous = 0;
  for (const Span& stall : stalls) {
    if (groups.empty() || stall.from - groups.back().to > std::min(previous, stall.length())) {
      groups.push_back(stall);
    }
    groups.back().to = stall.to;
    previous = stall.length();
  }
  return groups;
}

struct Recurrence {
  double period = 0;
  double share = 0;  ///< The share of the stalls' expected neighbours that are there.
};

/// Tries one candidate, and returns it refined.
std::optional<Recurrence> confirm(const std::vector<Span>& stalls, Span range, double period,
                                  double length) {
  const double tolerance = std::min(kJitter * period + length / 2, period / 6);
  Coincidences successors;
  std::size_t expected = 0;
  std::size_t found = 0;
  double distances = 0;
  for (const Span& stall : stalls) {
    for (const double direction : {-1.0, 1.0}) {
      const double at = stall.from + direction * period;
      auto nearest = std::ranges::lower_bound(stalls, at, {}, &Span::from);
      if (nearest == stalls.end() ||
          (nearest != stalls.begin() && at - (nearest - 1)->from < nearest->from - at)) {
        --nearest;
      }
      const bool is_there = std::abs(nearest->from - at) <= tolerance;
      if (!is_there && (at - tolerance < range.from || at + tolerance + length > range.to)) {
        continue;
      }
      ++expected;
      found += is_there ? 1U : 0U;
      successors.tries += direction > 0 ? 1U : 0U;
      if (is_there && direction > 0) {
        ++successors.hits;
        distances += nearest->from - stall.from;
      }
    }
  }
  const auto hits = static_cast<double>(successors.hits);
  const double share = static_cast<double>(found) / std::max(1.0, static_cast<double>(expected));
  if (hits < 2 || hits < (range.length() / period - 1) / 2 || share < kRecurringShareMin) {
    return std::nullopt;
  }
  const auto count = static_cast<double>(stalls.size());
  // One hit is the pair that the candidate was taken from.
  const double chance = chance_of({.hits = successors.hits - 1, .tries = successors.tries - 1},
                                  2 * tolerance * count / range.length());
  const bool is_perfect = found == expected && successors.hits + 1 == stalls.size();
  if (chance > (is_perfect ? kChanceOfPerfectMax : kChanceMax / count)) {
    return std::nullopt;
  }
  return Recurrence{.period = distances / hits, .share = share};
}

/// The shortest, since every multiple of a period is one too.
std::optional<double> shortest_period(const std::vector<Span>& stalls, Span range) {
  std::vector<double> candidates;
  std::vector<double> lengths;
  for (std::size_t i = 0; i < stalls.size(); ++i) {
    lengths.push_back(stalls[i].length());
    for (std::size_t j = i + 1; j < std::min(stalls.size(), i + kNeighbours + 2); ++j) {
      candidates.push_back(stalls[j].from - stalls[i].from);
    }
  }
  std::ranges::sort(candidates);
  std::ranges::sort(lengths);
  double tried = 0;
  std::optional<Recurrence> best;
  for (const double candidate : candidates) {
    // Up to there, since the distance from one node's stall to another's next one fits in part.
    if (best && candidate > 1.5 * best->period) {
      break;
    }
    if (candidate <= tried * (1 + kJitter / 8)) {
      continue;
    }
    tried = candidate;
    const auto each = confirm(stalls, range, candidate, lengths[lengths.size() / 2]);
    if (each && (!best || each->share > best->share)) {
      best = each;
    }
  }
  return best ? std::optional(best->period) : std::nullopt;
}

}  // namespace

std::optional<double> find_period(const std::vector<Span>& stalls, Span range) {
  std::vector<Span> groups = joined(stalls);
  if (groups.size() > kNewestStalls) {
    groups.erase(groups.begin(), groups.end() - kNewestStalls);
    range.from = groups.front().from;
  }
  // Unrelated stalls are mostly shorter: if they hide the period, leave them out.
  while (groups.size() >= 3 && range.length() > 0) {
    if (const auto period = shortest_period(groups, range)) {
      return period;
    }
    const double least = 1.5 * std::ranges::min(groups, {}, &Span::length).length();
    std::erase_if(groups, [least](const Span& group) { return group.length() <= least; });
    if (groups.size() < 4) {
      break;  // Three that were picked from many are evenly spaced too often.
    }
  }
  return std::nullopt;
}

}  // namespace raftperf::diagnose
