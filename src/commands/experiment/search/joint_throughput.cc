// SPDX-License-Identifier: Apache-2.0
//
// The part of a joint search that measures throughputs and checks them with continuous runs.
#include <algorithm>
#include <utility>

#include "analysis/rising_rounds.h"
#include "analysis/slice_check.h"
#include "analysis/speed_drift.h"
#include "experiment/search/joint_search.h"

namespace raftperf::experiment {
namespace {

constexpr std::uint64_t kPeakRounds = 10;  // The rounds that count towards the result.
// A single system has no comparison, so the time is better spent on its limit.
constexpr std::uint64_t kPeakRoundsAlone = 5;
constexpr double kPeakShare = 0.3;  // The peaks' share of the time, if the limit is measured too.
constexpr double kDriftShareMax = 0.15;  // The drift runs' share of the time that is then left.
// An interleaved peak is longer than one that runs alone, so that it has about ten time slices.
constexpr double kSlicedPeakMinS = 2;
// The choice of clients leaves the peaks at least the time of so many trials.
constexpr int kTrialsKeptForPeaks = 12;
// The share of the time for the check, and again for the continuous runs that a contradiction adds.
// The first applies if the limit is measured too, and the second if it is not.
constexpr double kContinuousShare = 0.2;
constexpr double kContinuousShareWithoutLimit = 0.4;

/// `thaws`: other systems run between its own runs.
TrialRequest drift_trial(const SearchOptions& options, bool thaws) {
  return {.purpose = analysis::Purpose::kDrift,
          .measure_s = peak_s(options),
          .lead_in_s = thaws ? analysis::kCheckLeadInS : 0};
}

std::optional<TrialRequest> continuous_trial(std::uint64_t round, const SearchedSystem& searched) {
  auto trial = peak_trial(round, searched.rows(), searched.options());
  if (trial) {
    trial->purpose = analysis::Purpose::kContinuous;
    trial->measure_s = std::max(trial->measure_s, analysis::kCheckMeasureS);
    trial->lead_in_s = analysis::kCheckLeadInS;
  }
  return trial;
}

load::Duration share_of(load::Duration time, double share) {
  return std::chrono::round<load::Duration>(time * share);
}

}  // namespace

TrialBatches JointSearch::choose_clients(Entry& entry) {
  const SearchedSystem& searched = *entry.searched;
  while (can_go_on(entry)) {
    const auto trial = clients_trial(searched.rows(), searched.options());
    const double share = searched.options().finds_limit ? kPeakShare : 1;
    if (!trial || kTrialsKeptForPeaks * searched.cost_of(*trial) > share * searched.time_left()) {
      break;
    }
    co_yield single(entry, *trial);
  }
}

TrialBatches JointSearch::measure_throughput(Group group) {
  if (group.empty()) {
    co_return;
  }
  const bool finds_limit = group.front()->searched->options().finds_limit;
  const load::Duration for_check = std::min(
      continuous_cost(group) * std::int64_t{analysis::kCheckRounds},
      share_of(time_left(group), finds_limit ? kContinuousShare : kContinuousShareWithoutLimit));
  const bool can_check = with_peak(group, 1).size() > 1 && for_check >= 2 * continuous_cost(group);
  const load::Duration before = time_left(group);
  co_yield run_peak_rounds(group, finds_limit ? share_of(before, 1 - kPeakShare)
                                  : can_check ? for_check
                                              : load::Duration{0});
  const bool has_rounds = time_left(group) < before;
  if (can_check && has_rounds) {
    co_yield run_continuous_rounds(
        group, 1, analysis::kCheckRounds,
        finds_limit ? share_of(time_left(group), 1 - kContinuousShare) : load::Duration{0});
    if (!analysis::check_slices(rows_of(group)).contradictions.empty()) {
      co_yield run_continuous_rounds(
          group, analysis::kCheckRounds + 1, kPeakRounds - analysis::kCheckRounds,
          share_of(time_left(group), finds_limit ? 1 - kContinuousShare : 0));
    }
  }
  for (Entry* entry : group) {
    entry->capacity =
        analysis::capacity_of(entry->searched->rows(), entry->searched->options().target);
    plan_drift(*entry, group.size() > 1);
  }
  if (has_rounds && finds_limit && has_references_ && !series_.is_over()) {
    series_.listener().throughput_measured(series_.rows());
  }
}

TrialBatches JointSearch::run_peak_rounds(Group group, load::Duration kept) {
  load::Duration longest{0};
  for (const Entry* entry : group) {
    const SearchedSystem& searched = *entry->searched;
    // A guess until a round is over. Interleaved peaks take up to twice as long.
    if (const auto peak = peak_trial(1, searched.rows(), searched.options())) {
      longest += searched.cost_of(*peak) * (group.size() > 1 ? 2 : 1);
    }
  }
  const std::uint64_t counted =
      entries_.size() == 1 && entries_.front().searched->options().finds_limit ? kPeakRoundsAlone
                                                                               : kPeakRounds;
  std::uint64_t last = counted;
  for (std::uint64_t round = 1; round <= last && longest <= time_left(group) - kept; ++round) {
    const load::Duration before = time_left(group);
    const Group peaking = with_peak(group, round);
    if (peaking.empty()) {
      break;
    }
    series_.listener().round_started(round, last);
    co_yield run_peaks(peaking, round);
    longest = std::max(round > 1 ? longest : load::Duration{0}, before - time_left(group));
    if (round == last) {
      last = counted + analysis::rising_rounds(rows_of(group)).last;
    }
  }
}

JointSearch::Group JointSearch::with_peak(Group group, std::uint64_t round) const {
  std::erase_if(group, [&](const Entry* entry) {
    return !can_go_on(*entry) ||
           !peak_trial(round, entry->searched->rows(), entry->searched->options());
  });
  return group;
}

TrialBatches JointSearch::run_peaks(Group group, std::uint64_t round) {
  Group together;
  Group alone;
  for (Entry* entry : group) {
    (entry->searched->is_sliced() ? together : alone).push_back(entry);
  }
  const auto peak_of = [round](const Entry* entry) {
    return peak_trial(round, entry->searched->rows(), entry->searched->options()).value();
  };
  if (together.size() > 1) {
    TrialBatch request;
    for (const Entry* entry : together) {
      TrialRequest& peak = request.trials.emplace_back(position_of(*entry), peak_of(entry)).second;
      peak.measure_s = std::max(peak.measure_s, kSlicedPeakMinS);
    }
    co_yield std::move(request);
  } else {
    alone.insert(alone.end(), together.begin(), together.end());
  }
  for (Entry* entry : shuffled(alone)) {
    if (can_go_on(*entry)) {
      co_yield single(*entry, peak_of(entry));
    }
  }
}

load::Duration JointSearch::continuous_cost(const Group& group) const {
  load::Duration cost{0};
  for (const Entry* entry : with_peak(group, 1)) {
    cost += entry->searched->cost_of(continuous_trial(1, *entry->searched).value());
  }
  return cost;
}

TrialBatches JointSearch::run_continuous_rounds(Group group, std::uint64_t first,
                                                std::uint64_t count, load::Duration kept) {
  Group order = shuffled(group);
  for (std::uint64_t round = first; round < first + count && with_peak(group, round).size() > 1 &&
                                    continuous_cost(group) <= time_left(group) - kept;
       ++round) {
    series_.listener().continuous_round_started(round);
    for (Entry* entry : order) {
      if (const auto trial = continuous_trial(round, *entry->searched);
          trial && can_go_on(*entry)) {
        co_yield single(*entry, *trial);
      }
    }
    std::ranges::reverse(order);  // A steady drift of the machine cancels over two rounds.
  }
}

void JointSearch::plan_drift(Entry& entry, bool thaws) {
  const SearchedSystem& searched = *entry.searched;
  if (searched.options().finds_limit && entry.capacity.rounds > 0) {
    const load::Duration cost = searched.cost_of(drift_trial(searched.options(), thaws)) *
                                std::int64_t{analysis::kDriftRuns};
    entry.kept = cost <= share_of(searched.time_left(), kDriftShareMax) ? cost : entry.kept;
  }
}

TrialBatches JointSearch::measure_drift(Group group) {
  for (const Entry* entry : group) {
    const SearchedSystem& searched = *entry->searched;
    for (std::uint64_t round = 1;
         entry->kept > load::Duration{0} && round <= analysis::kDriftRuns && can_go_on(*entry);
         ++round) {
      TrialRequest trial = drift_trial(searched.options(), group.size() > 1);
      trial.round = round;
      trial.clients = entry->capacity.clients.value_or(0);
      co_yield single(*entry, trial);
    }
  }
}

std::vector<analysis::SweepRow> JointSearch::rows_of(const Group& group) {
  std::vector<analysis::SweepRow> rows;
  for (const Entry* entry : group) {
    rows.insert(rows.end(), entry->searched->rows().begin(), entry->searched->rows().end());
  }
  return rows;
}

}  // namespace raftperf::experiment
