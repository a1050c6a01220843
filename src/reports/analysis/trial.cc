// SPDX-License-Identifier: Apache-2.0
#include "analysis/trial.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

#include "analysis/comparison.h"
#include "analysis/latency_tail.h"
#include "analysis/point.h"
#include "base/enum_name.h"
#include "record/options.h"

namespace raftperf::analysis {
namespace {

constexpr double kSaturatedShare = 0.95;
// The limit on steal time for stored trials that had no pause detector. A short burst sets a
// trial's p99 long before its mean steal time makes the run SUSPECT. Less than this is a tick or
// two of the kernel's accounting.
constexpr double kStealPercentMax = 2;

bool has_reason(const SweepRow& row, conclude::InSearch meaning) {
  return row.rig_reasons.any_means(meaning);
}

bool is_usable(const SweepRow& row) {
  using enum conclude::InSearch;
  const bool is_broken =
      has_reason(row, kSpoils) || has_reason(row, kEndsSystem) || has_reason(row, kEndsCommand);
  return unfit(row).empty() && row.safety != SafetyStatus::kViolated &&
         (row.rig != RigStatus::kInvalid || (has_reason(row, kOnlyWorse) && !is_broken));
}

double achieved_share(const SweepRow& row) {
  const double due_per_s =
      row.scheduled ? static_cast<double>(*row.scheduled) / *row.measure_s : *row.offered_per_s;
  return *row.achieved_per_s / due_per_s;
}

double tail_excess_of(const SweepRow& row, const Target& target) {
  if (row.tail_excess && stored_target({&row, 1}) == target) {
    return *row.tail_excess;
  }
  const LatencyTail tail(row);
  double excess = 0;
  for (const auto& [max_ns, allowed_share] : tail_limits(row, target)) {
    excess = std::max(excess, tail.share_slower(static_cast<double>(max_ns)) / allowed_share);
  }
  return excess;
}

double excess_of(const Trial& trial, const Target& target) {
  constexpr double kTotalMiss = 100;  // As if every operation had exceeded a limit of p99.
  double excess = tail_excess_of(*trial.row, target);
  for (const auto& [criterion, measured, limit, part] : trial.failures) {
    if (criterion == Criterion::kAchieved) {
      excess = std::max(excess, (1 - measured) / (1 - limit));
    } else if (criterion == Criterion::kDropped || criterion == Criterion::kFailed) {
      excess = std::max(excess, measured / limit);
    } else if (criterion == Criterion::kCatchUp) {
      excess = std::max(excess, kTotalMiss);
    }
  }
  const record::PartLatencies& parts = trial.row->p99_of;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (const auto limit = target.p99_of_max_ns.at(i); limit > 0 && parts.at(i)) {
      const double ratio = static_cast<double>(*parts.at(i)) / static_cast<double>(*limit);
      excess = std::max(excess, std::min(ratio, kTotalMiss));
    }
  }
  // A percentile and a count can differ by one operation or one bucket of the histogram.
  return trial.passed() ? std::min(excess, 1.0) : std::max(excess, 1.001);
}

/// Returns the number of groups that remain.
std::size_t leave_out_disturbed(Counted& counted) {
  std::set<std::uint64_t> all;
  std::set<std::uint64_t> disturbed;
  for (const Trial& trial : counted.trials) {
    all.insert(trial.group);
    if (trial.disturbed()) {
      disturbed.insert(trial.group);
    }
  }
  counted.is_disturbed = 2 * disturbed.size() > all.size();
  if (!counted.is_disturbed) {
    std::erase_if(counted.trials,
                  [&](const Trial& each) { return disturbed.contains(each.group); });
    counted.left_out = disturbed.size();
  }
  return all.size() - counted.left_out;
}

/// The passes have no overload, so one from the way to saturation shows where the rates end.
void close_ladder(const std::vector<Trial>& decided, std::vector<Trial>& passes) {
  const double top = std::ranges::max(passes, {}, &Trial::rate_per_s).rate_per_s;
  const auto overload = std::ranges::find_if(decided, [top](const Trial& each) {
    return each.is(Purpose::kBracket) && each.saturated() && each.rate_per_s > top;
  });
  if (overload != decided.end() &&
      std::ranges::none_of(passes, [](const Trial& each) { return each.is(Purpose::kPeak); })) {
    passes.push_back(*overload);
  }
}

}  // namespace

bool is_closed_peak(const SweepRow& row) {
  return row.trial == to_string(Purpose::kPeak) && !row.offered_per_s;
}

Conditions without_loop_options(Conditions conditions) {
  const Asked asked = asked_of(SweepRow{{.variant = std::exchange(conditions.variant, "")}});
  for (const auto& [key, value] : asked) {
    const record::OptionSpec* spec = record::find_option(key);
    if (key != "system" && key != "mode" &&
        (spec == nullptr || spec->loop == record::OptionSpec::Loop::kBoth)) {
      conditions.variant +=
          fmt::format("{}{}={}", conditions.variant.empty() ? "" : " ", key, value);
    }
  }
  conditions.burst.reset();
  return conditions;
}

bool differ_only_in_loop(const Conditions& a, const Conditions& b) {
  return without_loop_options(a) == without_loop_options(b);
}

bool belongs_to(const SweepRow& row, const Conditions& conditions) {
  return is_closed_peak(row)
             ? row.system == conditions.system && differ_only_in_loop(row, conditions)
             : row.conditions() == conditions;
}

std::string_view to_string(Purpose purpose) noexcept {
  return enum_name(purpose, {"start", "bracket", "ladder", "peak", "reference", "limited",
                             "clients", "confirmation", "plain", "steady", "drift"});
}

bool Trial::saturated() const {
  return is_closed_peak(*row) || achieved_share(*row) < kSaturatedShare;
}

bool Trial::disturbed() const {
  return has_reason(*row, conclude::InSearch::kDisturbs) ||
         (!row->paused_share && row->steal_percent > kStealPercentMax);
}

Tail Trial::baseline() const { return {row->floor_p95_ns, row->floor_p99_ns, row->floor_p99_9_ns}; }

Trial judge_trial(const SweepRow& row, const Target& target) {
  Trial trial{.row = &row, .rate_per_s = row.offered_per_s.value_or(0)};
  if (!is_usable(row) || trial.is(Purpose::kLimited)) {
    return trial;
  }
  trial.failures = failures(row, target);
  // A run of few operations tolerates a larger shortfall.
  if (trial.failures.empty() && trial.saturated()) {
    trial.failures.push_back({Criterion::kAchieved, achieved_share(row), kSaturatedShare});
  }
  trial.outcome = trial.failures.empty() ? Trial::Outcome::kPassed : Trial::Outcome::kFailed;
  trial.excess = excess_of(trial, target);
  return trial;
}

bool saturates_shared_cores(const SweepRow& row) {
  return row.bottleneck_code == "cores" && row.placement.starts_with("sharing");
}

std::vector<Trial> decided_trials(std::span<const SweepRow> rows, const Target& target) {
  std::vector<Trial> trials;
  for (const SweepRow& row : rows) {
    if (Trial trial = judge_trial(row, target); trial.outcome != Trial::Outcome::kInvalid) {
      trials.push_back(std::move(trial));
    }
  }
  return trials;
}

Counted counted_trials(std::span<const SweepRow> rows, const Target& target) {
  const std::vector<Trial> decided = decided_trials(rows, target);
  Counted counted{.trials = decided};
  const bool has_passes =
      std::ranges::any_of(decided, [](const Trial& each) { return each.pass() > 0; });
  std::erase_if(counted.trials, [has_passes](const Trial& each) {
    return (has_passes && each.pass() == 0) || each.is(Purpose::kConfirmation);
  });
  for (Trial& trial : counted.trials) {
    trial.group = has_passes ? trial.pass() : static_cast<std::uint64_t>(trial.row - rows.data());
  }
  const std::size_t groups = leave_out_disturbed(counted);
  if (has_passes) {
    counted.passes = groups;
    close_ladder(decided, counted.trials);
  }
  return counted;
}

Counted counted_peaks(std::span<const SweepRow> rows) {
  Counted counted;
  for (const SweepRow& row : rows) {
    if (is_closed_peak(row) && disturbance(row).empty() && row.achieved_per_s > 0) {
      counted.trials.push_back({.row = &row,
                                .rate_per_s = *row.achieved_per_s,
                                .outcome = Trial::Outcome::kFailed,
                                .group = counted.trials.size()});
    }
  }
  counted.passes = counted.trials.size();
  counted.is_disturbed =
      2 * std::ranges::count_if(counted.trials, &Trial::disturbed) > std::ssize(counted.trials);
  return counted;
}

double rounded_rate(double rate) {
  const double unit = std::pow(10.0, std::floor(std::log10(rate)) - 2);
  // A unit below 1 is not exact, and its multiples would have a long tail of digits.
  return unit < 1 ? std::round(rate / unit) / std::round(1 / unit) : std::round(rate / unit) * unit;
}

}  // namespace raftperf::analysis
