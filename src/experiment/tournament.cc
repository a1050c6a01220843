// SPDX-License-Identifier: Apache-2.0
#include "experiment/tournament.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

namespace raftperf::experiment {
namespace {

using analysis::Purpose;

// In short trials. A thaw with an election costs about two.
constexpr double kTurnLength = 12;
constexpr int kPairRoundsMax = 20;  // As many looks as `kRepeatedLookConfidence` allows for.

/// Whether more trials can decide it: not at a lower bound, and not once the two are known to be
/// within `precision` of each other.
bool is_undecided(const std::optional<analysis::PairRatio>& pair, double precision) {
  return pair && !pair->decided() &&
         (pair->ratio >= 1 ? pair->low > 0 : std::isfinite(pair->high)) &&
         std::max(pair->high, 1 / pair->low) > 1 + precision;
}

}  // namespace

Tournament::Tournament(std::span<const SearchPlan> plans, const Context& context,
                       sweep::SweepFolder& folder)
    : plans_(plans), context_(context), folder_(folder), retired_(plans.size(), false) {
  for (const SearchPlan& plan : plans) {
    runners_.emplace_back(plan, context, folder, runners_.size());
  }
}

void Tournament::run() {
  const auto rounds = [this](const auto& turn) {
    for (bool any = true; std::exchange(any, false);) {
      for (std::size_t i = 0; i < runners_.size() && !context_.signals.stopping(); ++i) {
        any = (!retired_[i] && turn(i)) || any;
      }
    }
  };
  rounds([this](std::size_t i) { return search_turn(i, runners_[i].time_left()); });
  // The time that the others did not need goes first to a rate that is not confirmed yet.
  rounds([this](std::size_t i) {
    return !analysis::capacity_of(runners_[i].rows(), plans_[i].search.target).held &&
           search_turn(i, time_left());
  });
  for (int round = 0; round < kPairRoundsMax && pair_round();) {
    ++round;
  }
  for (std::size_t i = 0; i < runners_.size(); ++i) {
    if (!retired_[i]) {
      references(i);
    }
  }
  for (std::size_t i = 0; i < runners_.size(); ++i) {
    if (!retired_[i]) {
      measure_references(i, false);
    }
  }
  // Only now: a virtual machine can pause while its host takes back the memory of a stopped
  // cluster.
  for (SearchRunner& runner : runners_) {
    runner.stop_cluster();
  }
}

bool Tournament::search_turn(std::size_t position, load::Duration left) {
  SearchRunner& runner = runners_[position];
  const load::Duration borrowed = left - runner.time_left();
  const double length_s = kTurnLength * plans_[position].search.short_s;
  double measured_s = 0;
  bool after_hold = false;
  while (const auto trial = runner.next(runner.time_left() + borrowed)) {
    // The peak after a hold stays in its turn, which saves a thaw.
    if (measured_s >= length_s && !(after_hold && trial->purpose == Purpose::kPeak) &&
        can_wait(position)) {
      break;
    }
    measure(position, *trial);
    measured_s += trial->measure_s;
    after_hold = trial->purpose == Purpose::kHold;
  }
  if (measured_s > 0 && !can_wait(position)) {
    retire(position, std::ranges::count(retired_, false) > 1);
  }
  return measured_s > 0;
}

bool Tournament::pair_round() {
  const std::vector<Debt> owed = debts();
  bool any = false;
  for (std::size_t i = 0; i < runners_.size(); ++i) {
    for (const auto& [is_owed, purpose] : {std::pair(owed[i].capacity, Purpose::kPair),
                                           std::pair(owed[i].throughput, Purpose::kPeak)}) {
      if (!is_owed || retired_[i] || context_.signals.stopping()) {
        continue;
      }
      const TrialRequest trial = pair_trial(purpose, runners_[i].rows(), plans_[i].search);
      if (runners_[i].cost_of(trial) <= time_left()) {
        measure(i, trial);
        any = true;
      }
      if (!can_wait(i)) {
        retire(i, false);
      }
    }
  }
  return any;
}

std::vector<Tournament::Debt> Tournament::debts() const {
  std::vector<Debt> owed(runners_.size());
  if (std::ranges::count(retired_, false) < 2) {
    return owed;
  }
  const SearchOptions& options = plans_.front().search;
  const analysis::Answer answer = analysis::answer(folder_.rows(), options.target);
  const auto debt_of = [&](const analysis::SystemAnswer& system) -> Debt* {
    for (std::size_t i = 0; i < runners_.size(); ++i) {
      if (!retired_[i] && !runners_[i].rows().empty() &&
          runners_[i].rows().back().conditions() == system.conditions) {
        return &owed[i];
      }
    }
    return nullptr;
  };
  for (const analysis::SystemPair& pair : answer.pairs) {
    const analysis::SystemAnswer& a = answer.systems[pair.a];
    const analysis::SystemAnswer& b = answer.systems[pair.b];
    const std::array both{debt_of(a), debt_of(b)};
    if (both[0] == nullptr || both[1] == nullptr) {
      continue;
    }
    for (Debt* debt : both) {
      debt->capacity = debt->capacity || (is_undecided(pair.capacity, options.precision) &&
                                          a.capacity->edge && b.capacity->edge);
      debt->throughput = debt->throughput || is_undecided(pair.throughput, options.precision);
    }
  }
  return owed;
}

void Tournament::measure(std::size_t position, const TrialRequest& trial) {
  if (const auto before = std::exchange(running_, position); before != position) {
    if (before) {
      runners_[*before].wait();
    }
    context_.listener.system_started(plans_[position].system, position, plans_.size());
  }
  runners_[position].measure(trial);
}

/// Waiting clusters keep their memory and their logs, so together they may use half of what was
/// free.
bool Tournament::can_wait(std::size_t position) const {
  return runners_[position].can_wait() && runners_[position].status() == kDone &&
         context_.headroom().depleted_since(headroom_).empty();
}

std::vector<TrialRequest> Tournament::references(std::size_t position) {
  SearchRunner& runner = runners_[position];
  if (context_.signals.stopping()) {
    return {};
  }
  runner.conclude_search();
  auto trials = runner.status() == kDone ? reference_trials(runner.rows(), plans_[position].search)
                                         : std::vector<TrialRequest>();
  std::erase_if(trials, [this](const auto& trial) { return trial.rate_per_s > common_per_s_; });
  common_per_s_ = trials.empty() ? common_per_s_ : trials.front().rate_per_s;
  return trials;
}

void Tournament::measure_references(std::size_t position, bool others_search) {
  for (const TrialRequest& trial : references(position)) {
    measure(position, trial);
    if (!others_search) {
      break;
    }
  }
}

void Tournament::retire(std::size_t position, bool others_search) {
  measure_references(position, others_search);
  runners_[position].stop_cluster();
  retired_[position] = true;
}

load::Duration Tournament::time_left() const {
  load::Duration left{0};
  for (const SearchRunner& each : runners_) {
    left += each.time_left();
  }
  return left;
}

}  // namespace raftperf::experiment
