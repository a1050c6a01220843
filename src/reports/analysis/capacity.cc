// SPDX-License-Identifier: Apache-2.0
#include "analysis/capacity.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "analysis/contrast.h"
#include "analysis/in_flight_demand.h"
#include "analysis/ladder.h"
#include "base/collections.h"

namespace raftperf::analysis {
namespace {

using Trials = std::vector<Trial>;

// At this share of the throughput, busy CPUs are sending small batches and are not the limit.
constexpr double kLightLoad = 0.1;
constexpr double kRoughBelowS = 1;
constexpr double kDegradedShare = 0.8;
constexpr double kFallingPairsMin = 0.9;
// Three rounds fall by chance once in 6 times, and five once in 120.
constexpr std::size_t kTrendRoundsMin = 5;

template <typename Keep>
Trials only(Trials trials, Keep keep) {
  std::erase_if(trials, [&](const Trial& trial) { return !std::invoke(keep, trial); });
  return trials;
}

/// What limited the majority of the trials that failed.
Bound bound_of(const Trials& failed, const InFlightDemand& demand, bool is_disturbed) {
  const auto most = [&failed](auto holds) {
    return 2 * only(failed, holds).size() > failed.size();
  };
  if (failed.empty()) {
    return Bound::kUntried;
  }
  if (most([&demand](const Trial& each) { return demand.held_back(each); })) {
    return Bound::kInFlight;
  }
  const auto is_client = [](const Trial& each) {
    if (each.row->rig_reasons.has("machine_pauses") || each.row->rig_reasons.has("quota_pauses")) {
      return false;  // It was late because its machine stood still.
    }
    if (each.row->bottleneck_code == "stalls") {
      return false;  // A stall of the system caused the miss, and may have delayed the client too.
    }
    // A busy client that kept its schedule did not cause the latency.
    const bool was_late = each.row->rig_reasons.any_means(conclude::InSearch::kOnlyWorse);
    return each.row->rig == RigStatus::kInvalid ||
           (each.row->bottleneck_code == "client" && (each.saturated() || was_late) &&
            each.row->rig != RigStatus::kValid);
  };
  // Where no core is free, the client falls behind like everything else.
  const bool lacks_cores =
      most([](const Trial& each) { return saturates_shared_cores(*each.row); });
  if (!lacks_cores && most(is_client)) {
    return Bound::kClient;
  }
  return is_disturbed ? Bound::kInterference : lacks_cores ? Bound::kCores : Bound::kSystem;
}

/// A trial that passed shows that the machine can meet the target, whatever its baseline did.
bool baseline_misses(const Trials& trials, const Target& target) {
  const Trials measured =
      only(trials, [](const Trial& each) { return each.baseline().p99_ns.has_value(); });
  return measured.size() >= 2 && std::ranges::none_of(measured, [&](const Trial& each) {
           return each.passed() || each.baseline().beyond(target).empty();
         });
}

/// Judges by the share of pairs in which the later value is lower, so that noise does not hide a
/// trend.
bool falls_steadily(std::span<const double> values) {
  double pairs = 0;
  double falling = 0;
  for (std::size_t later = 1; later < values.size(); ++later) {
    for (const double earlier : values.first(later)) {
      pairs += 1;
      falling += values[later] <= earlier ? 1 : 0;
    }
  }
  return falling > kFallingPairsMin * pairs && values.back() < kDegradedShare * values.front();
}

RateRange rounded_range(double estimate, double low, double high) {
  return {.estimate_per_s = rounded_rate(estimate),
          .low_per_s = rounded_rate(low),
          .high_per_s = rounded_rate(high)};
}

/// The most that each closed peak, or each pass with an overload, achieved. Where there are
/// neither, the trials that saturated the system stand for them.
std::map<std::uint64_t, double> throughputs(const Counted& counted) {
  std::map<std::uint64_t, double> most;
  const Trials peaks =
      only(counted.trials, [](const Trial& each) { return each.is(Purpose::kPeak); });
  if (counted.passes > 0) {
    for (const Trial& peak : peaks) {
      most[peak.group] = 0;
    }
    for (const Trial& trial : counted.trials) {
      if (const auto found = most.find(trial.group); found != most.end()) {
        found->second = std::max(found->second, trial.achieved_per_s());
      }
    }
  } else {
    for (const Trial& trial : only(peaks.empty() ? counted.trials : peaks, &Trial::saturated)) {
      most.emplace(most.size(), trial.achieved_per_s());
    }
  }
  if (most.empty() && !counted.trials.empty()) {
    most[0] = std::ranges::max(counted.trials, {}, &Trial::achieved_per_s).achieved_per_s();
  }
  std::erase_if(most, [](const auto& each) { return each.second <= 0; });
  return most;
}

void find_throughput(const Counted& counted, Capacity& capacity) {
  const std::map<std::uint64_t, double> most = throughputs(counted);
  if (most.empty()) {
    return;
  }
  std::vector<double> achieved;
  double log_sum = 0;
  for (const auto& [pass, per_s] : most) {
    achieved.push_back(per_s);
    log_sum += std::log(per_s);
  }
  const auto count = static_cast<double>(most.size());
  PassSpread spread{.estimate = std::exp(log_sum / count), .without = {}};
  for (const auto& [pass, per_s] : most) {
    spread.without[pass] = std::exp((log_sum - std::log(per_s)) / std::max(1.0, count - 1));
  }
  if (capacity.rounds > 0) {
    std::map<std::uint64_t, TimedRate> rounds;
    for (const Trial& peak : counted.trials) {
      rounds[peak.group] = timed_rate({&peak.row, 1});
    }
    spread = pooled(rounds);
  }
  const double factor = spread.factor();
  capacity.throughput =
      rounded_range(spread.estimate, spread.estimate / factor, spread.estimate * factor);
  capacity.degrades = achieved.size() >= (capacity.rounds > 0 ? kTrendRoundsMin : kPassesMin) &&
                      !counted.is_disturbed && falls_steadily(achieved);
  if (counted.passes == 0 || capacity.rounds > 0) {
    spread.without.clear();
  }
  capacity.throughput_spread = std::move(spread);
}

/// The estimated limit without each pass in turn. Like the limit itself, it is at most the maximum
/// throughput.
PassSpread limit_spread(const std::vector<Rung>& rungs, double estimated_limit,
                        const Trials& trials, const Capacity& capacity) {
  const PassSpread& throughput = capacity.throughput_spread;
  const bool has_passes = capacity.passes > 0;
  PassSpread spread{.estimate = estimated_limit, .without = {}};
  for (const Trial& trial : trials) {
    if (const std::uint64_t pass = trial.group;
        !spread.without.contains(pass) && !(has_passes && trial.pass() == 0)) {
      const double most = throughput.without.size() > 1 && throughput.without.contains(pass)
                              ? throughput.without.at(pass)
                              : throughput.estimate;
      spread.without[pass] =
          std::min(estimated_limit_of(rungs, pass).value_or(rungs.front().rate_per_s), most);
    }
  }
  return spread;
}

/// `trials` are sorted by rate. REQUIRES: one passed, and there is a throughput.
void find_range(const Trials& trials, const std::vector<Rung>& rungs, double estimated_limit,
                Capacity& capacity) {
  const Trials passed = only(trials, &Trial::passed);
  const auto next =
      std::ranges::upper_bound(passed, rounded_rate(estimated_limit), {}, &Trial::rate_per_s);
  const double passing = (next == passed.begin() ? next : next - 1)->rate_per_s;
  capacity.passing_per_s = passing;
  const Trials failed = only(trials, [](const Trial& each) { return !each.passed(); });
  const auto failing = std::ranges::upper_bound(failed, passing, {}, &Trial::rate_per_s);
  if (failing == failed.end()) {
    capacity.within_target = rounded_range(passing, passing, passing);
    return;
  }
  PassSpread spread = limit_spread(rungs, estimated_limit, trials, capacity);
  const double factor = spread.factor();
  double low = estimated_limit / factor;
  double high = std::min(estimated_limit * factor,
                         std::max(estimated_limit, capacity.throughput->high_per_s));
  const bool all_agree =
      next == passed.end() && (failing == failed.begin() || (failing - 1)->rate_per_s < passing);
  capacity.is_between = all_agree || !failing->is(Purpose::kLadder) || capacity.passes < 2;
  if (capacity.is_between) {
    low = std::min(low, passing);
    high = std::max(high, std::min(failing->rate_per_s, capacity.throughput->high_per_s));
  } else {
    capacity.limit_spread = std::move(spread);
  }
  if (capacity.passes < 2) {  // Single trials: as far as their outcomes overlap.
    low = std::min(low, failed.front().rate_per_s);
    high = std::max(high, passed.back().rate_per_s);
  }
  capacity.within_target = rounded_range(estimated_limit, low, high);
}

/// The limit and the rate to plan with, from continuous runs. `runs` are sorted by rate.
/// REQUIRES: there is a throughput.
void find_limit(const Trials& runs, Capacity& capacity) {
  const Trials passed = only(runs, &Trial::passed);
  const Trials failed = only(runs, [](const Trial& each) { return !each.passed(); });
  for (const Trial& run : only(failed, [](const Trial& each) { return each.pass() > 0; })) {
    capacity.refuted_per_s.push_back(run.rate_per_s);
  }
  if (passed.empty()) {
    return;
  }
  const double top = passed.back().rate_per_s;
  RateRange limit{top, top, top};
  if (!failed.empty()) {
    const RateRange& most = *capacity.throughput;
    limit = fit_limit(runs, most.high_per_s);
    limit.estimate_per_s = std::min(limit.estimate_per_s, most.estimate_per_s);
    limit.low_per_s = std::min(limit.low_per_s, limit.estimate_per_s);
    // Runs that all agree do not show where between two of their rates a sudden change is.
    capacity.is_between = top < failed.front().rate_per_s;
    if (capacity.is_between) {
      limit.low_per_s = std::min(limit.low_per_s, top);
      limit.high_per_s =
          std::max(limit.high_per_s, std::min(failed.front().rate_per_s, most.high_per_s));
    }
  }
  if (limit.estimate_per_s < kPlannedShare * runs.front().rate_per_s && !failed.empty()) {
    return;  // Such an estimate is far outside the measured rates.
  }
  capacity.within_target = rounded_range(limit.estimate_per_s, limit.low_per_s, limit.high_per_s);
  const double estimate = capacity.within_target->estimate_per_s;
  const auto next = std::ranges::upper_bound(passed, estimate, {}, &Trial::rate_per_s);
  capacity.passing_per_s = (next == passed.begin() ? next : next - 1)->rate_per_s;
  capacity.held = planned_rate(runs, failed.empty() ? top : kPlannedShare * estimate);
}

/// The limit and the rate to plan with, from the short trials and the long runs of a release up to
/// 0.8.
void find_stored_limit(const Trials& trials, const Trials& long_runs, Capacity& capacity) {
  const std::vector<Rung> rungs = rungs_of(trials);
  if (const auto crossing = estimated_limit_of(rungs); crossing && capacity.throughput) {
    find_range(trials, rungs, std::min(*crossing, capacity.throughput->estimate_per_s), capacity);
  }
  capacity.held = capacity.within_target ? held_rate(long_runs) : std::nullopt;
  for (const Trial& missed : only(long_runs, [](const Trial& each) { return !each.passed(); })) {
    capacity.refuted_per_s.push_back(missed.rate_per_s);
  }
}

/// The misses that show what sets the limit, by rising rate. `trials` are sorted by rate.
Trials limiting_misses(const Trials& trials, const Capacity& capacity) {
  constexpr std::size_t kNearestMin = 5;
  const Trials misses = only(trials, [](const Trial& each) { return !each.passed(); });
  if (capacity.is_continuous && capacity.within_target && !misses.empty()) {
    const auto distance = [&capacity](const Trial& each) {
      return std::abs(std::log(each.rate_per_s / capacity.within_target->estimate_per_s));
    };
    const double reach = distance(std::ranges::min(misses, {}, distance)) - std::log(kPlannedShare);
    return only(misses, [&](const Trial& each) { return distance(each) <= reach; });
  }
  Trials nearest;
  for (const Trial& trial : misses) {
    if (trial.rate_per_s > capacity.passing_per_s.value_or(0) &&
        (nearest.size() < kNearestMin || trial.rate_per_s == nearest.front().rate_per_s)) {
      nearest.push_back(trial);
    }
  }
  return nearest;
}

/// `trials` are sorted by rate.
void find_bound(const Trials& trials, const Target& target, const InFlightDemand& demand,
                bool is_disturbed, Capacity& capacity) {
  const Trials failed = limiting_misses(trials, capacity);
  capacity.bound = bound_of(failed, demand, is_disturbed);
  if (failed.empty()) {
    return;
  }
  const auto above =
      std::ranges::upper_bound(failed, capacity.passing_per_s.value_or(0), {}, &Trial::rate_per_s);
  capacity.failing_per_s = (above == failed.end() ? above - 1 : above)->rate_per_s;
  capacity.limiting_per_s = {*capacity.failing_per_s};
  for (const Trial& miss : capacity.is_continuous ? failed : Trials()) {
    capacity.limiting_per_s.insert(miss.rate_per_s);
  }
  if (capacity.bound == Bound::kCores && capacity.throughput &&
      *capacity.failing_per_s < kLightLoad * capacity.throughput->estimate_per_s) {
    capacity.bound = Bound::kSystem;
  }
  if (!failed.front().saturated() && baseline_misses(trials, target)) {
    capacity.bound = Bound::kBaseline;
  }
}

}  // namespace

Capacity capacity_of(std::span<const SweepRow> rows, const Target& target) {
  Counted counted = counted_trials(rows, target);
  const InFlightDemand demand(rows, target);
  const bool has_target = !rows.empty() && stored_target(rows.first(1));
  Capacity capacity;
  capacity.passes = counted.passes;
  capacity.left_out = counted.left_out;
  capacity.is_continuous = contains(rows, to_string(Purpose::kSteady), &SweepRow::trial);
  capacity.rough = has_target && rows.front().measure_s.value_or(1) < kRoughBelowS &&
                   std::ranges::none_of(counted.trials, [](const Trial& each) {
                     return each.is(Purpose::kSteady) && each.measure_s() >= kRoughBelowS;
                   });
  capacity.recomputed = !rows.empty() && !rows.front().pass;
  capacity.confirmed = capacity.recomputed
                           ? std::ranges::count(rows, "confirm", &SweepRow::trial) >= 2
                           : counted.passes + counted.left_out >= kPassesMin;
  const Counted peaks = counted_peaks(rows);
  capacity.rounds = peaks.passes;
  for (const Trial& peak : peaks.trials) {
    capacity.clients = peak.row->outstanding;
    capacity.failed_share +=
        failed_share(*peak.row).value_or(0) / static_cast<double>(peaks.passes);
  }
  find_throughput(capacity.rounds > 0 ? peaks : counted, capacity);
  Trials& trials = counted.trials;
  capacity.throughput_bound =
      bound_of(only(trials, &Trial::saturated), demand, counted.is_disturbed);
  // A closed peak has no more clients than the limit that held the overloads back.
  if (capacity.rounds > 0 && capacity.throughput_bound != Bound::kInFlight) {
    capacity.throughput_bound = bound_of(peaks.trials, demand, peaks.is_disturbed);
  }
  for (const Trial& trial : only(trials, [&](const Trial& t) { return demand.held_back(t); })) {
    capacity.in_flight_limit = std::max(capacity.in_flight_limit, trial.row->max_inflight);
  }
  std::ranges::stable_sort(trials, {}, &Trial::rate_per_s);
  if (!capacity.is_continuous) {
    find_stored_limit(trials, confirmation_runs(rows, target), capacity);
  } else if (capacity.throughput) {
    find_limit(trials, capacity);
  }
  capacity.lacks_hold = has_target && !capacity.held && std::ranges::any_of(trials, &Trial::passed);
  find_bound(trials, target, demand, counted.is_disturbed, capacity);
  return capacity;
}

}  // namespace raftperf::analysis
