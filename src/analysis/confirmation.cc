// SPDX-License-Identifier: Apache-2.0
#include "analysis/confirmation.h"

#include <algorithm>
#include <cmath>
#include <vector>

namespace raftperf::analysis {
namespace {

HeldRate confirmed_by(double rate_per_s, const std::vector<const Trial*>& trials) {
  HeldRate held{
      .rate_per_s = rate_per_s, .passes = static_cast<int>(trials.size()), .measure_s = HUGE_VAL};
  for (const Trial* trial : trials) {
    held.measure_s = std::min(held.measure_s, trial->row->measure_s.value_or(0));
    held.max_inflight = std::max(held.max_inflight, trial->row->max_inflight);
  }
  return held;
}

/// Three clean seconds say little about a stall that comes every few seconds. Short trials lie far
/// apart, so many of them need less time in all than a few long ones.
bool has_evidence(const Rung& rung) {
  constexpr double kTooShortS = 3.001;
  constexpr double kEnoughS = 7.999;
  constexpr std::size_t kManyTrials = 8;
  double seconds = 0;
  for (const Trial* trial : rung.trials) {
    seconds += trial->row->measure_s.value_or(0);
  }
  return seconds > (rung.trials.size() >= kManyTrials ? kTooShortS : kEnoughS);
}

bool leaves_room(const Rung& rung) {
  constexpr double kBetweenBothEnds = 0.6;  // Leaves 2 in 10 above the upper one.
  const auto count = static_cast<double>(rung.trials.size());
  const auto [mean, deviation] = rung.excess();
  // The mean of these trials and that of the later run each have a variance of 1 / count.
  return mean + student_t(count - 1, kBetweenBothEnds) * deviation * std::sqrt(2 / count) <= 1;
}

/// The first of `rungs`. The ladder moves, so a rate may have too few trials of its own. The passes
/// that lack it then lend those of the next higher rates, which can only overstate its excess.
Rung with_lent_trials(std::span<const Rung> rungs) {
  Rung rung = rungs.front();
  for (auto higher = rungs.begin() + 1; higher != rungs.end() && !has_evidence(rung); ++higher) {
    for (const Trial* trial : higher->trials) {
      if (trial->pass() > 0 && std::ranges::count(rung.trials, trial->group, &Trial::group) == 0) {
        rung.trials.push_back(trial);
      }
    }
  }
  return rung;
}

bool is_candidate(const Rung& rung, double edge_per_s) {
  return rung.rate_per_s <= edge_per_s && rung.trials.size() >= kPassesMin && leaves_room(rung);
}

}  // namespace

std::optional<HeldRate> confirmed_rate(std::span<const Rung> rungs, double edge_per_s) {
  for (std::size_t i = rungs.size(); i-- > 0;) {
    if (!is_candidate(rungs[i], edge_per_s)) {
      continue;
    }
    if (const Rung rung = with_lent_trials(rungs.subspan(i));
        has_evidence(rung) && leaves_room(rung)) {
      return confirmed_by(rung.rate_per_s, rung.trials);
    }
  }
  return std::nullopt;
}

std::optional<double> promising_rate(std::span<const Rung> rungs, double edge_per_s) {
  const auto found = std::find_if(rungs.rbegin(), rungs.rend(), [edge_per_s](const Rung& each) {
    return is_candidate(each, edge_per_s);
  });
  return found == rungs.rend() ? std::nullopt : std::optional(found->rate_per_s);
}

std::optional<HeldRate> held_rate(std::span<const Trial> trials) {
  std::vector<const Trial*> passed;
  double missed_per_s = HUGE_VAL;
  for (const Trial& trial : trials) {
    if (trial.row->trial != "hold" && trial.row->trial != "pair") {
      continue;
    }
    if (trial.passed()) {
      passed.push_back(&trial);
    } else if (!trial.disturbed()) {
      missed_per_s = std::min(missed_per_s, trial.rate_per_s);
    }
  }
  std::optional<HeldRate> held;
  for (const Trial* candidate : passed) {
    const double rate = candidate->rate_per_s;
    std::vector<const Trial*> above = passed;
    std::erase_if(above, [rate](const Trial* each) { return each->rate_per_s < rate; });
    if (above.size() >= 2 && rate < missed_per_s && (!held || rate > held->rate_per_s)) {
      held = confirmed_by(rate, above);
    }
  }
  return held;
}

}  // namespace raftperf::analysis
