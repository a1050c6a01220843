// SPDX-License-Identifier: Apache-2.0
#include "analysis/slice_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>

#include "analysis/comparison.h"
#include "analysis/rising_rounds.h"
#include "analysis/trial.h"
#include "base/collections.h"
#include "base/enum_name.h"

namespace raftperf::analysis {
namespace {

/// The largest differences that do not contradict the time slices.
struct IdleTolerance {
  double ratio = 1;
  double cores = 0;
};

// `ab` must not pass a loss of 15 %, and must pass a copy; the ratio lies halfway. A limit that CPU
// time sets is at least one core, so work of 0.04 cores is at most 4 % of it.
constexpr IdleTolerance kOfBuilds{.ratio = 1.08, .cores = 0.04};
// Different systems idle differently, and each of many is a chance of a false alarm.
constexpr IdleTolerance kOfSystems{.ratio = 1.15, .cores = 0.15};

/// The valid runs of a build or a system.
struct SliceSide {
  std::string name;
  bool is_baseline = false;
  std::vector<const SweepRow*> rested;
  std::vector<const SweepRow*> plain;
};

using MetricByRound = std::map<std::uint64_t, double>;

/// Whether the row is one of the runs between which a cluster may have been idle.
bool is_rested(const SweepRow& row) {
  return is_closed_peak(row) || (row.trial.empty() && !row.baseline.empty());
}

bool is_in_rising_round(const SweepRow& row, std::uint64_t last) {
  return last > 0 && is_closed_peak(row) && row.repeat <= last;
}

std::map<Conditions, SliceSide> slice_sides(std::span<const SweepRow> rows) {
  const std::uint64_t last_rising = rising_rounds(rows).last;
  std::map<Conditions, SliceSide> sides;
  for (const SweepRow& row : rows) {
    if ((is_rested(row) || is_continuous_run(row)) && disturbance(row).empty() &&
        row.achieved_per_s > 0 && !is_in_rising_round(row, last_rising)) {
      SliceSide& side = sides[row.conditions()];
      side.name = row.baseline.empty() ? row.system : ab_side(asked_of(row), row.baseline);
      side.is_baseline = side.name == row.baseline;
      (is_continuous_run(row) ? side.plain : side.rested).push_back(&row);
    }
  }
  // A system that was measured on its own had no idle periods.
  std::erase_if(sides, [](const auto& each) {
    const SliceSide& side = each.second;
    return side.plain.empty() && std::ranges::none_of(side.rested, [](const SweepRow* row) {
             return row->turns > 0U || (!row->baseline.empty() && row->resting_cores);
           });
  });
  return sides;
}

double throughput_of(const std::vector<const SweepRow*>& rows) {
  std::map<std::uint64_t, TimedRate> rates;
  for (const SweepRow* row : rows) {
    rates.emplace(rates.size(), timed_rate({&row, 1}));
  }
  return rates.empty() ? 0 : pooled(rates).estimate;
}

MetricByRound idle_cores_of(const SliceSide& side) {
  MetricByRound cores;
  for (const SweepRow* row : side.rested) {
    if (row->resting_cores) {
      cores[row->repeat.value_or(0)] = *row->resting_cores;
    }
  }
  return cores;
}

/// The logarithm of the side's throughput in time slices over that in each continuous run of the
/// check.
MetricByRound log_gains_of(const SliceSide& side) {
  const double in_slices = throughput_of(side.rested);
  MetricByRound gains;
  for (const SweepRow* row : side.plain) {
    if (row->repeat <= kCheckRounds && in_slices > 0) {
      gains[row->repeat.value_or(0)] = std::log(in_slices / row->achieved_per_s.value_or(0));
    }
  }
  return gains;
}

/// The amount by which the metric of `own` exceeds the median of the others, in the median round; 0
/// with fewer than two rounds. Medians keep one disturbed run or one odd system from deciding.
double excess_over_others(const SliceSide& own, const std::map<Conditions, SliceSide>& sides,
                          MetricByRound (*metrics_of)(const SliceSide&)) {
  std::map<std::uint64_t, std::vector<double>> others;
  for (const auto& [conditions, side] : sides) {
    for (const auto& [round, number] : &side == &own ? MetricByRound() : metrics_of(side)) {
      others[round].push_back(number);
    }
  }
  std::vector<double> excesses;
  for (const auto& [round, number] : metrics_of(own)) {
    if (others.contains(round)) {
      excesses.push_back(number - median(others.at(round)));
    }
  }
  return excesses.size() < 2 ? 0 : median(excesses);
}

/// Idle periods that help the baseline matter only if the time slices make the other build look
/// slower.
bool can_mislead(const SliceSide& gainer, const std::map<Conditions, SliceSide>& sides) {
  return !gainer.is_baseline || std::ranges::any_of(sides, [&gainer](const auto& each) {
    return throughput_of(each.second.rested) < (1 - kEqualMargin) * throughput_of(gainer.rested);
  });
}

/// Whether the build is within the margin only thanks to its `gain` from the time slices.
bool owes_pass_to(double gain, const SliceSide& build, const std::map<Conditions, SliceSide>& sides,
                  double margin) {
  return !build.is_baseline && std::ranges::any_of(sides, [&](const auto& each) {
    const double least = (1 - margin) * throughput_of(each.second.rested);
    const double in_slices = throughput_of(build.rested);
    return each.second.is_baseline && in_slices >= least && in_slices / gain < least;
  });
}

std::vector<IdleEffect> contradictions_in(const std::map<Conditions, SliceSide>& sides,
                                          std::optional<double> margin) {
  const bool has_builds =
      std::ranges::any_of(sides, [](const auto& each) { return each.second.is_baseline; });
  const IdleTolerance tolerance = has_builds ? kOfBuilds : kOfSystems;
  std::vector<IdleEffect> found;
  for (const auto& [conditions, side] : sides) {
    const double cores = excess_over_others(side, sides, idle_cores_of);
    const double gain = std::exp(excess_over_others(side, sides, log_gains_of));
    // With only two sides, one loses what the other gains.
    const bool loses = sides.size() > 2 && gain < 1 / tolerance.ratio;
    if (cores > tolerance.cores) {
      found.push_back({side.name, IdleEffect::Evidence::kIdleCores, cores});
    } else if (loses || (gain > tolerance.ratio && can_mislead(side, sides)) ||
               (margin && owes_pass_to(gain, side, sides, *margin))) {
      found.push_back({side.name, IdleEffect::Evidence::kContinuousRuns, gain});
    }
  }
  return found;
}

SliceCheck check_of(const std::map<Conditions, SliceSide>& sides,
                    std::optional<double> margin = {}) {
  if (sides.size() < 2) {
    return {};
  }
  SliceCheck check{.rounds = SIZE_MAX, .contradictions = contradictions_in(sides, margin)};
  std::size_t in_slices = 0;
  bool was_contradicted = !contradictions_in(sides, std::nullopt).empty();
  for (const auto& [conditions, side] : sides) {
    in_slices +=
        std::ranges::any_of(side.rested, [](const auto* row) { return row->turns > 0U; }) ? 1U : 0U;
    check.rounds = std::min(check.rounds, side.plain.size());
    // Further time slices must not bring back a verdict that continuous runs have replaced.
    was_contradicted = was_contradicted || std::ranges::any_of(side.plain, [](const auto* row) {
                         return row->repeat > kCheckRounds;
                       });
  }
  check.had_slices = in_slices > 1;
  // Only a gate knows its margin, so a contradiction that depends on it overrules nothing until the
  // gate has made those continuous runs.
  check.overrules = was_contradicted && check.rounds >= 2;
  return check;
}

/// A system that has failed has no part in a ranking, nor in its check.
std::map<Conditions, SliceSide> checked_sides(std::span<const SweepRow> rows) {
  std::map<Conditions, SliceSide> sides = slice_sides(rows);
  for (const SweepRow& row : rows) {
    if (row.baseline.empty() && !sides.empty() && row.is_alarming()) {
      std::erase_if(sides, [&row](const auto& each) { return each.first.system == row.system; });
    }
  }
  return sides;
}

}  // namespace

bool is_continuous_run(const SweepRow& row) { return row.trial == to_string(Purpose::kContinuous); }

SliceCheck check_slices(std::span<const SweepRow> rows, std::optional<double> margin) {
  return check_of(checked_sides(rows), margin);
}

std::vector<SweepRow> deciding_rows(std::span<const SweepRow> rows) {
  const std::map<Conditions, SliceSide> sides = checked_sides(rows);
  const bool overrules = check_of(sides).overrules;
  const std::uint64_t last_rising = rising_rounds(rows).last;
  std::vector<SweepRow> deciding;
  for (const SweepRow& row : rows) {
    const bool is_replaced = overrules && sides.contains(row.conditions());
    if (is_continuous_run(row) && is_replaced) {
      deciding.push_back(row);
      deciding.back().trial = row.baseline.empty() ? to_string(Purpose::kPeak) : "";
    } else if (!(is_continuous_run(row) || (is_replaced && is_rested(row)) ||
                 is_in_rising_round(row, last_rising) || row.is_only_for_drift()) ||
               row.is_alarming()) {
      deciding.push_back(row);
    }
  }
  return deciding;
}

std::string to_text(const IdleEffect& effect) {
  if (effect.evidence == IdleEffect::Evidence::kIdleCores) {
    return fmt::format("{} keeps {:.2f} more cores busy between its turns", effect.side,
                       effect.number);
  }
  return fmt::format("the ratio of {} is {:.0f} % {} in turns than in plain runs", effect.side,
                     100 * std::abs(effect.number - 1), effect.number > 1 ? "higher" : "lower");
}

std::vector<std::string> to_lines(const SliceCheck& check) {
  auto lines = to_vector<std::string>(check.contradictions,
                                      [&](const auto& effect) { return to_text(effect); });
  if (check.overrules) {
    lines.push_back(fmt::format(
        "the check contradicted the turns, so {} rounds of plain runs alone give these figures",
        check.rounds));
  } else if (!check.is_settled()) {
    lines.emplace_back("too few plain runs were made to check these figures");
  } else if (check.rounds > 0) {
    lines.push_back(fmt::format("{} rounds of plain runs agree with the turns", check.rounds));
  }
  return lines;
}

record::Json to_json(const SliceCheck& check) {
  if (check.is_settled() && check.rounds == 0) {
    return nullptr;
  }
  record::Json contradictions = record::Json::array();
  for (const auto& [side, evidence, number] : check.contradictions) {
    contradictions.push_back({{"side", side},
                              {"evidence", enum_name(evidence, {"resting_cores", "plain_runs"})},
                              {"figure", number}});
  }
  return {{"outcome", check.overrules      ? "overruled"
                      : check.is_settled() ? "agreed"
                                           : "unfinished"},
          {"rounds", check.rounds},
          {"contradictions", contradictions}};
}

}  // namespace raftperf::analysis
