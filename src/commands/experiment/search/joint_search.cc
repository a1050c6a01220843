// SPDX-License-Identifier: Apache-2.0
#include "experiment/search/joint_search.h"

#include <algorithm>
#include <map>
#include <utility>

#include "analysis/slice_check.h"
#include "base/random.h"
#include "experiment/search/limit_search.h"

namespace raftperf::experiment {

namespace {

// The lower of two rates that are ten times apart shows what a single operation costs.
constexpr std::size_t kComparedRates = 2;
constexpr std::uint64_t kReferenceRounds = 5;

}  // namespace

JointSearch::JointSearch(const std::vector<SearchedSystem*>& searched_systems, const Series& series,
                         std::uint64_t seed)
    : series_(series), seed_(scramble(seed)) {
  for (SearchedSystem* searched : searched_systems) {
    entries_.push_back({.searched = searched});
  }
}

TrialBatches JointSearch::bench() {
  has_references_ = true;
  return search();
}

TrialBatches JointSearch::search() {
  Group waiting;
  for (std::size_t i = 0; i < entries_.size(); ++i) {
    Entry& entry = entries_[i];
    if (has_references_ && can_go_on(entry)) {
      series_.listener().system_started(entry.searched->name(), i, entries_.size());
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
  // The waiting clusters stop only with the series: a virtual machine can pause while its host
  // takes back the memory of a stopped cluster.
  co_yield measure_references(waiting, false);
  co_yield measure_drift(waiting);
}

TrialBatches JointSearch::saturate(Entry& entry) {
  const SearchedSystem& searched = *entry.searched;
  while (can_go_on(entry)) {
    const auto trial = saturating_trial(searched.rows(), searched.options());
    if (!trial || searched.cost_of(*trial) > searched.time_left()) {
      break;
    }
    co_yield single(entry, *trial);
  }
  entry.capacity = analysis::capacity_of(searched.rows(), searched.options().target);
  if (!searched.options().finds_limit) {
    co_yield measure_limit_alone(entry);  // A guess, before the peaks use up the time.
  }
}

std::optional<std::pair<JointSearch::Entry*, TrialRequest>> JointSearch::next_steady_run(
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
    const SearchedSystem& searched = *entry->searched;
    const std::chrono::duration<double> available =
        left - searched.cost_of({.lead_in_s = lead_in_s});
    if (auto run = can_go_on(*entry) ? steady_run(searched.rows(), entry->capacity,
                                                  searched.options(), available.count())
                                     : std::nullopt) {
      run->lead_in_s = lead_in_s;
      return std::pair(entry, *run);
    }
  }
  return std::nullopt;
}

TrialBatches JointSearch::run_steady(Entry& entry, TrialRequest run, Group group) {
  const SearchedSystem& searched = *entry.searched;
  series_.listener().steady_run_started(searched.name(), run, time_left(group));
  entry.near_limit += searched.cost_of(run);
  co_yield single(entry, run);
  entry.capacity = analysis::capacity_of(searched.rows(), searched.options().target);
}

TrialBatches JointSearch::measure_limit_alone(Entry& entry) {
  const Group alone{&entry};
  while (const auto next = next_steady_run(alone)) {
    co_yield run_steady(entry, next->second, alone);
  }
}

TrialBatches JointSearch::finish_alone(Entry& entry, bool others_search) {
  const Group alone{&entry};
  co_yield measure_limit_alone(entry);
  co_yield measure_references(alone, others_search);
  co_yield measure_drift(alone);
  TrialBatch end{.leaving = {position_of(entry)}};
  co_yield std::move(end);
}

TrialBatch JointSearch::single(const Entry& entry, const TrialRequest& trial) const {
  return {.trials = {{position_of(entry), trial}}};
}

std::size_t JointSearch::position_of(const Entry& entry) const {
  return static_cast<std::size_t>(&entry - entries_.data());
}

bool JointSearch::can_go_on(const Entry& entry) const {
  return !series_.is_over() && !entry.searched->has_ended() &&
         !is_hopeless(entry.searched->rows(), entry.searched->options());
}

/// Waiting clusters keep their memory and their logs.
bool JointSearch::can_stay(const Entry& entry) const {
  return entry.searched->can_stay() && can_go_on(entry) &&
         series_.headroom().depleted_since(headroom_).empty();
}

bool JointSearch::can_wait(const Entry& entry) const {
  return can_stay(entry) && entry.searched->can_wait();
}

TrialBatches JointSearch::measure_references(Group group, bool others_search) {
  std::map<const Entry*, std::vector<TrialRequest>> trials;
  for (Entry* entry : group) {
    SearchedSystem& searched = *entry->searched;
    searched.conclude_search();
    if (has_references_ && searched.options().finds_limit && can_go_on(*entry)) {
      const auto& own = trials[entry] = reference_trials(searched.rows(), searched.options());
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

JointSearch::Group JointSearch::shuffled(Group group) {
  for (std::size_t left = group.size(); left > 1; --left) {
    std::swap(group[left - 1], group[scramble(++seed_) % left]);
  }
  return group;
}

load::Duration JointSearch::time_left(const Group& group) {
  load::Duration left{0};
  for (const Entry* entry : group) {
    left += entry->searched->time_left();
  }
  return left;
}

}  // namespace raftperf::experiment
