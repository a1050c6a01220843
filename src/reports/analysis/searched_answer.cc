// SPDX-License-Identifier: Apache-2.0
#include "analysis/searched_answer.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "analysis/ladder.h"
#include "analysis/spread_cause.h"
#include "base/collections.h"
#include "kubernetes/record/sizing.h"

namespace raftperf::analysis {
namespace {

using Limit = SystemAnswer::Limit;

/// The finding that explains why the search confirmed no rate; empty if none is needed.
std::string finding_of(std::vector<Trial> trials, const std::vector<Trial>& long_runs,
                       const Capacity& capacity) {
  if (!capacity.confirmed) {
    return "search_unconfirmed";
  }
  if (!capacity.lacks_hold) {
    return "";
  }
  append(trials, long_runs);
  const SpreadCause cause = spread_cause(trials, capacity);
  return cause.source == SpreadCause::Source::kOwnStalls     ? cause.finding
         : capacity.within_target && long_runs.empty()       ? ""
         : cause.source == SpreadCause::Source::kUnexplained ? "search_scatter"
                                                             : "search_no_hold";
}

bool is_on_curve(const Trial& trial) {
  return trial.is(Purpose::kSteady) || trial.is(Purpose::kLadder);
}

std::vector<Trial> next_to_limit(std::vector<Trial> trials, const Capacity& capacity) {
  std::erase_if(trials, [&capacity](const Trial& each) {
    return each.rate_per_s != capacity.passing_per_s &&
           !capacity.limiting_per_s.contains(each.rate_per_s);
  });
  return trials;
}

/// What most of the trials have against them.
std::string caveat_of(const std::vector<Trial>& trials) {
  int balance = 0;
  std::set<std::string> reasons;
  for (const Trial& trial : trials) {
    balance +=
        trial.row->rig == RigStatus::kSuspect || trial.row->rig == RigStatus::kInvalid ? 1 : -1;
    reasons.merge(reasons_of(*trial.row));
  }
  return balance > 0 ? fmt::format("SUSPECT: {}", fmt::join(reasons, ", ")) : "";
}

/// A finding about the system itself is a result; any other is a caveat on the measurement.
void take_caveats(const std::string& finding, const std::vector<Trial>& nearest,
                  SystemAnswer& system) {
  const bool is_caveat =
      !finding.empty() && conclude::definition_of(finding).effect == conclude::Effect::kSuspect;
  system.doubt = is_caveat ? "" : caveat_of(nearest);
  if (system.capacity->is_throughput_only()) {
    system.doubt = "SUSPECT: only the throughput was repeated";
  } else if (is_caveat) {
    system.add_doubt(finding);
  } else {
    system.varies_by = finding;
  }
  // Eviction grows with the load, so the passing trials next to the limit would outvote it.
  if (system.doubt.empty() && std::ranges::any_of(nearest, [](const Trial& each) {
        return !each.passed() && each.row->rig_reasons.has("database_evicted");
      })) {
    system.add_doubt("database_evicted");
  }
}

std::optional<double> stalled_share_of(const std::vector<Trial>& trials) {
  std::vector<double> shares;
  for (const Trial& trial : trials) {
    if (is_on_curve(trial) && trial.row->stalled_share) {
      shares.push_back(*trial.row->stalled_share);
    }
  }
  return shares.empty() ? std::nullopt : std::optional(moments_of(shares).mean);
}

MergedRate merged(const Rung& rung) {
  std::vector<LatencyTail> tails;
  tails.reserve(rung.trials.size());
  double measure_s = 0;
  for (const Trial* trial : rung.trials) {
    tails.emplace_back(*trial->row);
    measure_s += trial->measure_s();
  }
  return {.rate_per_s = rung.rate_per_s,
          .passes = tails.size(),
          .measure_s = measure_s,
          .p50_ns = merged_latency(tails, 0.5).estimate_ns,
          .p99 = merged_latency(tails, 0.01)};
}

/// Why the rung missed the target: the reasons of its worst trial, with the merged p99.
std::vector<Failure> failures_at(const Rung& rung) {
  std::vector<Failure> found = std::ranges::max(rung.trials, {}, &Trial::excess)->failures;
  const double p99_ns = merged(rung).p99.estimate_ns;
  const auto p99 = std::ranges::find(found, Criterion::kP99, &Failure::criterion);
  const auto overloaded = std::ranges::count_if(rung.trials, [](const Trial* each) {
    return !each->passed() && each->failures.front().criterion < Criterion::kP99OverP50;
  });
  if (p99 == found.end() || p99_ns <= p99->limit || 2 * overloaded > std::ssize(rung.trials)) {
    return found;
  }
  return {{Criterion::kP99, p99_ns, p99->limit}};
}

/// Whether a miss at that rate seems to contradict the result.
bool is_far_below(const Rung& rung, const Capacity& capacity) {
  return capacity.is_continuous && capacity.held
             ? rung.rate_per_s <= capacity.held->rate_per_s
             : capacity.within_target && rung.rate_per_s < capacity.within_target->low_per_s;
}

void take_rungs(const std::vector<Rung>& rungs, SystemAnswer& system) {
  const Capacity& capacity = *system.capacity;
  for (const Rung& rung : rungs) {
    if (is_on_curve(*rung.trials.front())) {
      system.curve.push_back(merged(rung));
    }
    if (rung.rate_per_s == capacity.passing_per_s) {
      system.sized = *rung.trials.front()->row;
      for (const Trial* trial : rung.trials) {
        raise_sizing(*system.sized, *trial->row);
      }
      auto rows = to_vector<const SweepRow*>(rung.trials, &Trial::row);
      system.at = points_of(rows).front();
    }
    if (rung.rate_per_s == capacity.failing_per_s) {
      system.missed = failures_at(rung);
      system.watch_stalled = std::ranges::max(rung.trials, {}, &Trial::excess)->row->watch_stalled;
    } else if (rung.rate_per_s != capacity.passing_per_s && is_far_below(rung, capacity) &&
               rung.excess().mean > 1) {
      system.missed_below_per_s.push_back(rung.rate_per_s);
    }
  }
}

std::vector<OtherTarget> other_targets(const std::vector<SweepRow>& rows, const Target& target) {
  std::vector<OtherTarget> others;
  for (const double factor : {0.5, 2.0, 5.0}) {
    Target other = target;
    for (const auto& [name, limit] : kTargetPercentiles) {
      if (target.*limit) {
        other.*limit = std::llround(static_cast<double>(*(target.*limit)) * factor);
      }
    }
    for (auto& limit : other.p99_of_max_ns) {
      limit =
          limit ? std::optional(std::llround(static_cast<double>(*limit) * factor)) : std::nullopt;
    }
    if (other != target) {
      others.push_back({other, capacity_of(rows, other)});
    }
  }
  return others;
}

}  // namespace

std::optional<double> common_rate(const std::vector<SweepRow>& rows) {
  std::map<double, std::set<Conditions>> systems;
  for (const SweepRow& row : rows) {
    if (row.trial == to_string(Purpose::kReference) && row.offered_per_s) {
      systems[*row.offered_per_s].insert(row.conditions());
    }
  }
  const auto most = std::max_element(
      systems.rbegin(), systems.rend(),
      [](const auto& a, const auto& b) { return a.second.size() < b.second.size(); });
  return systems.empty() ? std::nullopt : std::optional(most->first);
}

void take_search(const std::vector<const SweepRow*>& rows, const Answer& answer,
                 SystemAnswer& system) {
  std::vector<SweepRow> searched;
  for (const SweepRow* row : rows) {
    if (!row->trial.empty()) {
      searched.push_back(*row);
    }
  }
  const std::vector<Trial> trials = counted_trials(searched, answer.target).trials;
  if (trials.empty() || system.limit == Limit::kNotMeasured) {
    return;
  }
  const Capacity& capacity = system.capacity.emplace(capacity_of(searched, answer.target));
  system.per_node_per_s =
      searched.front().per_node_per_s > 0 ? searched.front().per_node_per_s : std::nullopt;
  const auto& range = capacity.within_target;
  system.rate_per_s = range ? std::optional(range->estimate_per_s) : std::nullopt;
  system.limit = capacity.bound == Bound::kUntried ? Limit::kRange
                 : is_lower_bound(capacity.bound)  ? Limit::kMachine
                                                   : Limit::kSystem;
  system.missed_per_s = capacity.failing_per_s;
  system.missed.clear();
  system.missed_below_per_s.clear();
  const std::vector<Trial> nearest = next_to_limit(trials, capacity);
  system.stalled_share = stalled_share_of(nearest);
  const std::vector<Trial> peaks = counted_peaks(searched).trials;
  system.throughput_doubt = caveat_of(peaks);
  system.is_compiling =
      2 * std::ranges::count_if(
              peaks, [](const Trial& each) { return each.row->rig_reasons.has("jit"); }) >
      std::ssize(peaks);
  const std::vector<Trial> long_runs = confirmation_runs(searched, answer.target);
  take_caveats(finding_of(trials, long_runs, capacity), nearest, system);
  std::vector<const SweepRow*> common;
  // Saturated trials too: they have the largest batches, and so the lowest cost.
  for (const std::vector<Trial>* some : {&trials, &peaks}) {
    for (const Trial& trial : *some) {
      if (const double cost_us = trial.row->leader_cpu_us.value_or(0); cost_us > 0) {
        system.core_per_s = std::max(system.core_per_s.value_or(0), 1e6 / cost_us);
      }
    }
  }
  take_rungs(rungs_of(trials), system);
  if (capacity.held && !capacity.is_continuous) {
    system.sized =
        *std::ranges::find(long_runs, capacity.held->rate_per_s, &Trial::rate_per_s)->row;
  }
  if (capacity.passes > 0) {
    system.other_targets = other_targets(searched, answer.target);
  }
  // Also a disturbed one, since it is not repeated.
  for (const Trial& trial : decided_trials(searched, answer.target)) {
    if (trial.is(Purpose::kReference) && trial.rate_per_s == answer.common_per_s) {
      common.push_back(trial.row);
    }
  }
  if (!common.empty()) {
    system.common = points_of(common).front();
  }
}

}  // namespace raftperf::analysis
