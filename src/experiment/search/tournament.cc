// SPDX-License-Identifier: Apache-2.0
#include "experiment/search/tournament.h"

#include <algorithm>
#include <map>
#include <utility>

#include "analysis/turn_check.h"
#include "base/random.h"
#include "experiment/search/limit_search.h"

namespace raftperf::experiment {

namespace {

// Of two rates that are ten times apart, the lower shows what a single operation costs.
constexpr std::size_t kComparedRates = 2;
constexpr std::uint64_t kReferenceRounds = 5;

}  // namespace

Tournament::Tournament(const std::vector<Contestant*>& contestants, const Series& series,
                       std::uint64_t seed)
    : series_(series), seed_(scramble(seed)) {
  for (Contestant* contestant : contestants) {
    entries_.push_back({.contestant = contestant});
  }
}

Bouts Tournament::bench() {
  has_references_ = true;
  return search();
}

Bouts Tournament::search() {
  Group waiting;
  for (std::size_t i = 0; i < entries_.size(); ++i) {
    Entry& entry = entries_[i];
    if (has_references_ && can_go_on(entry)) {
      series_.listener().system_started(entry.contestant->name(), i, entries_.size());
    }
    co_yield saturate(entry);
    co_yield choose_clients(entry);
    if (can_stay(entry)) {
      waiting.push_back(&entry);
    } else {
      const Group alone{&entry};
      co_yield measure_throughput(alone);
      co_yield finish_alone(entry, !waiting.empty() || i + 1 < entries_.size());
    }
  }
  co_yield measure_throughput(waiting);
  while (!waiting.empty()) {
    const auto leaving =
        std::ranges::find_if(waiting, [this](const Entry* each) { return !can_wait(*each); });
    if (leaving != waiting.end()) {
      co_yield finish_alone(**leaving, waiting.size() > 1);
      waiting.erase(leaving);
    } else if (const auto next = next_steady_run(waiting)) {
      co_yield run_steady(*next->first, next->second, waiting);
    } else {
      break;
    }
  }
  // Their clusters stop only with the series: a virtual machine can pause while its host takes
  // back the memory of a stopped cluster.
  co_yield measure_references(waiting, false);
  co_yield measure_drift(waiting);
}

Bouts Tournament::saturate(Entry& entry) {
  const Contestant& contestant = *entry.contestant;
  while (can_go_on(entry)) {
    const auto trial = saturating_trial(contestant.rows(), contestant.options());
    if (!trial || contestant.cost_of(*trial) > contestant.time_left()) {
      break;
    }
    co_yield single(entry, *trial);
  }
  entry.capacity = analysis::capacity_of(contestant.rows(), contestant.options().target);
  if (!contestant.options().finds_limit) {
    co_yield measure_limit_alone(entry);  // A guess, before the peaks use up the time.
  }
}

std::optional<std::pair<Tournament::Entry*, TrialRequest>> Tournament::next_steady_run(
    const Group& group) {
  load::Duration left = time_left(group);
  for (const Entry* entry : group) {
    left -= entry->kept;
  }
  // A thawed cluster needs time to regain its speed.
  const double lead_in_s = group.size() > 1 ? analysis::kCheckLeadInS : 0;
  Group order = shuffled(group);
  std::ranges::stable_sort(order, {}, &Entry::near_limit);
  for (Entry* entry : order) {
    const Contestant& contestant = *entry->contestant;
    const std::chrono::duration<double> available =
        left - contestant.cost_of({.lead_in_s = lead_in_s});
    if (auto run = can_go_on(*entry) ? steady_run(contestant.rows(), entry->capacity,
                                                  contestant.options(), available.count())
                                     : std::nullopt) {
      run->lead_in_s = lead_in_s;
      return std::pair(entry, *run);
    }
  }
  return std::nullopt;
}

Bouts Tournament::run_steady(Entry& entry, TrialRequest run, Group group) {
  const Contestant& contestant = *entry.contestant;
  series_.listener().steady_run_started(contestant.name(), run, time_left(group));
  entry.near_limit += contestant.cost_of(run);
  co_yield single(entry, run);
  entry.capacity = analysis::capacity_of(contestant.rows(), contestant.options().target);
}

Bouts Tournament::measure_limit_alone(Entry& entry) {
  const Group alone{&entry};
  while (const auto next = next_steady_run(alone)) {
    co_yield run_steady(entry, next->second, alone);
  }
}

Bouts Tournament::finish_alone(Entry& entry, bool others_search) {
  const Group alone{&entry};
  co_yield measure_limit_alone(entry);
  co_yield measure_references(alone, others_search);
  co_yield measure_drift(alone);
  Bout end{.leaving = {position_of(entry)}};
  co_yield std::move(end);
}

Bout Tournament::single(const Entry& entry, const TrialRequest& trial) const {
  return {.trials = {{position_of(entry), trial}}};
}

std::size_t Tournament::position_of(const Entry& entry) const {
  return static_cast<std::size_t>(&entry - entries_.data());
}

bool Tournament::can_go_on(const Entry& entry) const {
  return !series_.is_over() && !entry.contestant->has_ended() &&
         !is_hopeless(entry.contestant->rows(), entry.contestant->options());
}

/// Waiting clusters keep their memory and their logs.
bool Tournament::can_stay(const Entry& entry) const {
  return entry.contestant->can_stay() && can_go_on(entry) &&
         series_.headroom().depleted_since(headroom_).empty();
}

bool Tournament::can_wait(const Entry& entry) const {
  return can_stay(entry) && entry.contestant->can_wait();
}

Bouts Tournament::measure_references(Group group, bool others_search) {
  std::map<const Entry*, std::vector<TrialRequest>> trials;
  for (Entry* entry : group) {
    Contestant& contestant = *entry->contestant;
    contestant.conclude_search();
    if (has_references_ && contestant.options().finds_limit && can_go_on(*entry)) {
      const auto& own = trials[entry] = reference_trials(contestant.rows(), contestant.options());
      common_per_s_ = std::min(common_per_s_, own.empty() ? HUGE_VAL : own.front().rate_per_s);
    }
  }
  for (auto& [entry, own] : trials) {
    std::erase_if(own, [this](const auto& trial) { return trial.rate_per_s > common_per_s_; });
    const std::size_t needed = others_search         ? own.size()
                               : entries_.size() > 1 ? kComparedRates
                                                     : 1;
    own.resize(std::min(own.size(), needed));
  }
  const std::uint64_t rounds = entries_.size() > 1 ? kReferenceRounds : analysis::kPassesMin;
  for (std::uint64_t round = 1; round <= rounds; ++round) {
    for (Entry* entry : shuffled(group)) {
      for (TrialRequest trial : trials[entry]) {
        trial.round = round;
        co_yield single(*entry, trial);
      }
    }
  }
}

Tournament::Group Tournament::shuffled(Group group) {
  for (std::size_t left = group.size(); left > 1; --left) {
    std::swap(group[left - 1], group[scramble(++seed_) % left]);
  }
  return group;
}

load::Duration Tournament::time_left(const Group& group) {
  load::Duration left{0};
  for (const Entry* entry : group) {
    left += entry->contestant->time_left();
  }
  return left;
}

}  // namespace raftperf::experiment
