// SPDX-License-Identifier: Apache-2.0
#include "experiment/search/tournament.h"

#include <algorithm>
#include <map>
#include <utility>

#include "base/random.h"

namespace raftperf::experiment {

namespace {

constexpr std::uint64_t kPeakRounds = 10;
constexpr double kPeakShare = 0.3;  // Of the time, where passes follow.
// A peak in turns is longer than one alone, so that it has about ten of them.
constexpr double kPeakInTurnsMinS = 2;
// The choice of clients leaves the peaks at least the time of so many trials.
constexpr int kTrialsKeptForPeaks = 12;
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
    co_yield place_ladder(entry);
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
    } else if (const Passes passes = plan_round(waiting); !passes.empty()) {
      co_yield run_round(waiting, passes);
    } else {
      break;
    }
  }
  // Their clusters stop only with the series: a virtual machine can pause while its host takes
  // back the memory of a stopped cluster.
  co_yield measure_references(waiting, false);
}

Bouts Tournament::place_ladder(Entry& entry) {
  const Contestant& contestant = *entry.contestant;
  while (can_go_on(entry)) {
    const auto trial = placing_trial(contestant.rows(), contestant.options());
    if (!trial || contestant.cost_of(*trial) > contestant.time_left()) {
      break;
    }
    co_yield single(entry, *trial);
  }
  entry.capacity = analysis::capacity_of(contestant.rows(), contestant.options().target);
}

Bouts Tournament::choose_clients(Entry& entry) {
  const Contestant& contestant = *entry.contestant;
  while (can_go_on(entry)) {
    const auto trial = clients_trial(contestant.rows(), contestant.options());
    const double share = contestant.options().has_passes ? kPeakShare : 1;
    if (!trial ||
        kTrialsKeptForPeaks * contestant.cost_of(*trial) > share * contestant.time_left()) {
      break;
    }
    co_yield single(entry, *trial);
  }
}

Bouts Tournament::measure_throughput(Group group) {
  if (group.empty()) {
    co_return;
  }
  const bool has_passes = group.front()->contestant->options().has_passes;
  const auto kept_for_passes =
      std::chrono::round<load::Duration>(time_left(group) * (has_passes ? 1 - kPeakShare : 0));
  std::uint64_t round = 1;
  load::Duration longest{0};
  for (const Entry* entry : group) {
    const Contestant& contestant = *entry->contestant;
    // A guess until a round is over. Peaks in turns take up to twice as long.
    if (const auto peak = peak_trial(round, contestant.rows(), contestant.options())) {
      longest += contestant.cost_of(*peak) * (group.size() > 1 ? 2 : 1);
    }
  }
  while (round <= kPeakRounds && longest <= time_left(group) - kept_for_passes) {
    const load::Duration before = time_left(group);
    const Group peaking = with_peak(group, round);
    if (peaking.empty()) {
      break;
    }
    co_yield run_peaks(peaking, round);
    longest = std::max(round > 1 ? longest : load::Duration{0}, before - time_left(group));
    ++round;
  }
  for (Entry* entry : group) {
    entry->capacity =
        analysis::capacity_of(entry->contestant->rows(), entry->contestant->options().target);
  }
  if (round > 1 && has_passes && has_references_ && !series_.is_over()) {
    series_.listener().throughput_measured(series_.rows());
  }
}

Tournament::Group Tournament::with_peak(Group group, std::uint64_t round) const {
  std::erase_if(group, [&](const Entry* entry) {
    return !can_go_on(*entry) ||
           !peak_trial(round, entry->contestant->rows(), entry->contestant->options());
  });
  return group;
}

Bouts Tournament::run_peaks(Group group, std::uint64_t round) {
  Group together;
  Group alone;
  for (Entry* entry : group) {
    (entry->contestant->takes_short_turns() ? together : alone).push_back(entry);
  }
  const auto peak_of = [round](const Entry* entry) {
    return peak_trial(round, entry->contestant->rows(), entry->contestant->options()).value();
  };
  series_.listener().round_started(round, kPeakRounds);
  if (together.size() > 1) {
    Bout bout;
    for (const Entry* entry : together) {
      TrialRequest& peak = bout.trials.emplace_back(position_of(*entry), peak_of(entry)).second;
      peak.measure_s = std::max(peak.measure_s, kPeakInTurnsMinS);
    }
    co_yield std::move(bout);
  } else {
    alone.insert(alone.end(), together.begin(), together.end());
  }
  for (Entry* entry : shuffled(alone)) {
    if (can_go_on(*entry)) {
      co_yield single(*entry, peak_of(entry));
    }
  }
}

Tournament::Passes Tournament::plan_round(const Group& group) const {
  Passes passes;
  load::Duration cost{0};
  bool is_needed = false;
  for (const Entry* entry : group) {
    const Contestant& contestant = *entry->contestant;
    if (!can_go_on(*entry) || !contestant.options().has_passes) {
      return {};
    }
    is_needed = is_needed || !is_precise(entry->capacity, contestant.options());
    passes[entry] =
        pass_trials(entry->passes + 1, contestant.rows(), entry->capacity, contestant.options());
    for (const TrialRequest& trial : passes[entry]) {
      cost += contestant.cost_of(trial);
    }
  }
  return is_needed && cost <= time_left(group) ? passes : Passes();
}

Bouts Tournament::run_round(Group group, Passes passes) {
  for (Entry* entry : shuffled(group)) {
    co_yield run_pass(*entry, passes[entry], group);
  }
  for (Entry* entry : group) {
    co_yield add_missing_trials(*entry, group);
  }
}

Bouts Tournament::run_pass(Entry& entry, std::vector<TrialRequest> pass, Group group) {
  const Contestant& contestant = *entry.contestant;
  const std::size_t before = contestant.rows().size();
  ++entry.passes;
  for (auto trial = pass.begin();
       trial != pass.end() && can_go_on(entry) && contestant.cost_of(*trial) <= time_left(group);) {
    co_yield single(entry, *trial);
    trial += contestant.rows().back().trial == to_string(analysis::Purpose::kLimited) ? 0 : 1;
  }
  if (contestant.rows().size() > before) {
    entry.capacity = analysis::capacity_of(contestant.rows(), contestant.options().target);
    series_.listener().pass_ended(contestant.name(), pass, entry.capacity, time_left(group));
  }
}

Bouts Tournament::add_missing_trials(Entry& entry, Group group) {
  const Contestant& contestant = *entry.contestant;
  while (can_go_on(entry)) {
    const auto trial = missing_trial(contestant.rows(), entry.capacity, contestant.options());
    if (!trial || contestant.cost_of(*trial) > time_left(group)) {
      break;
    }
    co_yield single(entry, *trial);
    entry.capacity = analysis::capacity_of(contestant.rows(), contestant.options().target);
  }
}

Bouts Tournament::finish_alone(Entry& entry, bool others_search) {
  const Group alone{&entry};
  for (Passes passes = plan_round(alone); !passes.empty(); passes = plan_round(alone)) {
    co_yield run_round(alone, passes);
  }
  co_yield measure_references(alone, others_search);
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
    if (has_references_ && contestant.options().has_passes && can_go_on(*entry)) {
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
