// SPDX-License-Identifier: Apache-2.0
#include "experiment/capacity_search.h"

#include <algorithm>
#include <cmath>

#include "analysis/capacity.h"
#include "analysis/easier_rate.h"
#include "experiment/hold_phase.h"

namespace raftperf::experiment {
namespace {

using analysis::Purpose;
using analysis::SweepRow;
using analysis::Trial;

constexpr double kOperationsMin = 150;  // A run needs 100; Poisson arrivals scatter.
constexpr double kHighestPerS = 1e7;
constexpr double kStepUp = 1.6;
constexpr double kStepDown = 0.75;
constexpr double kOverload = 1.2;
constexpr double kPeakLength = 2;
constexpr double kLongLength = 3;
constexpr int kBracketTypical = 6;
constexpr int kDescentsMax = 3;
constexpr int kNarrow = 3;
constexpr int kPeaks = 5;
constexpr int kPeaksMax = 17;
constexpr int kUnsaturatedPeaksMax = 10;
constexpr double kScattered = 1.15;  // The most achieved, over the least under saturation.
constexpr int kPeaksBeforeHolds = 3;
constexpr int kConfirmMin = 4;
constexpr int kHoldsMax = 8;
constexpr int kHoldsReserved = 5;  // With time for fewer, the shorter trials give way.
constexpr double kHoldsWaitedMax = 2;
constexpr std::size_t kUndecidedMax = 3;

int confirm_max(const SearchOptions& options) {
  return std::max(kConfirmMin, static_cast<int>(std::lround(0.8 / options.precision)));
}

TrialRequest request(Purpose purpose, double rate, const SearchOptions& options) {
  const bool is_long = purpose == Purpose::kConfirm || purpose == Purpose::kReference;
  const double length = is_long ? kLongLength : purpose == Purpose::kPeak ? kPeakLength : 1;
  return {
      .purpose = purpose,
      .rate_per_s = analysis::rounded_rate(std::clamp(rate, lowest_rate(options), kHighestPerS)),
      .measure_s = length * options.short_s};
}

/// The trials that choose the next one. A spoiled trial is left out, and so repeated, if another
/// shows that the machine can be quiet: otherwise a burst would lead the search far down. A
/// disturbance that lasts is accepted, so that the time suffices for a lower bound.
std::vector<Trial> guiding_trials(std::span<const SweepRow> rows, const SearchOptions& options) {
  std::vector<Trial> trials = analysis::decided_trials(rows, options.target);
  double waited_s = 0;
  bool was_quiet = false;
  bool was_quiet_at_peak = false;  // A machine may disturb only saturated trials, or only others.
  for (const Trial& trial : trials) {
    if (trial.disturbed()) {
      waited_s += trial.row->measure_s.value_or(0);
    } else {
      was_quiet = true;
      was_quiet_at_peak = was_quiet_at_peak || trial.saturated();
      waited_s = trial.saturated() ? waited_s : 0;
    }
  }
  if (waited_s <= kHoldsWaitedMax * options.hold_s || !trials.back().disturbed()) {
    std::erase_if(trials, [&](const Trial& each) {
      return each.is_spoiled() && (each.is_overload() ? was_quiet_at_peak : was_quiet);
    });
  }
  return trials;
}

/// The phases of a search. Each returns its next rate, or none when it is complete.
class Phases {
 public:
  Phases(std::span<const SweepRow> rows, const SearchOptions& options)
      : options_(options), trials_(guiding_trials(rows, options)) {
    for (const Trial& trial : trials_) {
      most_achieved_ = std::max(most_achieved_, trial.achieved_per_s());
      highest_passed_ = std::max(highest_passed_, trial.passed() ? trial.rate_per_s : 0);
    }
  }

  [[nodiscard]] int count(Purpose purpose) const {
    return count_if([purpose](const Trial& each) { return each.is(purpose); });
  }

  /// Climbs to saturation whatever the latency: a miss must not hide a passing range above it.
  [[nodiscard]] std::optional<double> climb(double first_per_s) const {
    if (trials_.empty()) {
      return first_per_s;
    }
    const double top = std::ranges::max(trials_, {}, &Trial::rate_per_s).rate_per_s;
    // A stall at the end of a short trial looks like saturation, until a higher rate is achieved.
    const bool saturated = std::ranges::any_of(trials_, [this](const Trial& each) {
      return each.saturated() && each.rate_per_s >= most_achieved_;
    });
    return saturated || top >= kHighestPerS ? std::nullopt : std::optional(top * kStepUp);
  }

  /// Steps down from saturation to the first rate that passes. Where latency rises again, a busy
  /// moment of the machine may have hidden the rates that pass, so it starts over.
  [[nodiscard]] std::optional<double> descend() const {
    if (count(Purpose::kNarrow) + count(Purpose::kConfirm) > 0) {
      return std::nullopt;
    }
    int descents = 0;
    std::optional<double> easier;
    for (std::size_t done = 1; done <= trials_.size(); ++done) {
      easier = analysis::easier_rate(std::span(trials_).first(done), trials_[done - 1].rate_per_s,
                                     options_.target);
      descents += easier ? 1 : 0;
    }
    if (easier > highest_passed_ && descents < kDescentsMax) {
      return easier;
    }
    const Trial& last = trials_.back();
    if (last.rate_per_s <= lowest_rate(options_)) {
      return std::nullopt;
    }
    const double from = std::min(last.rate_per_s, most_achieved_);
    const double rate = from * (from > most_achieved_ / 4 ? kStepDown : kStepDown * kStepDown);
    return rate > highest_passed_ ? std::optional(rate) : std::nullopt;
  }

  [[nodiscard]] std::optional<double> narrow() const {
    return highest_passed_ > 0 && count(Purpose::kNarrow) < kNarrow && count(Purpose::kHold) == 0
               ? std::optional(analysis::fit_edge(trials_).rate_failing(0.5))
               : std::nullopt;
  }

  [[nodiscard]] std::optional<double> confirm() const {
    const int done = count(Purpose::kConfirm);
    if (highest_passed_ == 0) {
      return done < analysis::kConfirmingMin ? std::optional(lowest_rate(options_)) : std::nullopt;
    }
    // After a missed hold, the edge is not where these find it.
    if (analysis::lowest_failed_hold(trials_) != nullptr ||
        (options_.is_compared && count(Purpose::kHold) > 0)) {
      return std::nullopt;
    }
    const analysis::EdgeFit fit = analysis::fit_edge(trials_);
    const auto is_precise = [&] {
      return fit.rate_failing(1 - analysis::kRangeTail) <=
             fit.rate_failing(analysis::kRangeTail) * (1 + options_.precision);
    };
    if (done >= confirm_max(options_) || (done >= kConfirmMin && is_precise())) {
      return std::nullopt;
    }
    const bool any_passed = count_if([](const Trial& t) { return t.is_long() && t.passed(); }) > 0;
    return fit.rate_failing(done % 2 == 0 || !any_passed ? 0.25 : 0.7);
  }

  [[nodiscard]] std::optional<double> hold(int affordable) const {
    return hold_rate(trials_, options_, affordable);
  }

  [[nodiscard]] int holds_left() const {
    int passes = 0;
    while (passes < kHoldPasses && analysis::held_rate(trials_, passes + 1)) {
      ++passes;
    }
    return kHoldPasses - passes;
  }

  [[nodiscard]] int peaks_left() const { return std::max(0, peaks_planned() - peaks_saturated()); }

  [[nodiscard]] int peaks_planned() const {
    double low = kHighestPerS;
    for (const Trial& trial : trials_) {
      low = trial.saturated() ? std::min(low, trial.achieved_per_s()) : low;
    }
    return most_achieved_ > kScattered * low && !options_.is_compared
               ? std::min(kPeaksMax, 2 * confirm_max(options_) + 1)
               : kPeaks;
  }

  [[nodiscard]] int peaks_saturated() const {
    return count_if([](const Trial& each) { return each.is(Purpose::kPeak) && each.saturated(); });
  }

  [[nodiscard]] int peaks_between_holds() const {
    return kPeaksBeforeHolds + count(Purpose::kHold) * (peaks_planned() > kPeaks ? 2 : 1);
  }

  /// Until `wanted` peak trials have saturated the system.
  [[nodiscard]] std::optional<double> peak(int wanted) const {
    const int done = peaks_saturated();
    return done < wanted && count(Purpose::kPeak) - done < kUnsaturatedPeaksMax &&
                   kOverload * most_achieved_ < kHighestPerS
               ? std::optional(kOverload * most_achieved_)
               : std::nullopt;
  }

  /// The machine is in question once trials fail, until a long one or a baseline meets the target.
  [[nodiscard]] bool needs_baseline() const {
    const auto clears_machine = [this](const Trial& each) {
      return (each.is_long() && each.passed()) ||
             (each.baseline().p99_ns && each.baseline().beyond(options_.target).empty());
    };
    return (highest_passed_ == 0 || count(Purpose::kConfirm) > 1) && count_if(clears_machine) == 0;
  }

  /// Whether the last trial was a miss that is left out.
  [[nodiscard]] bool is_in_burst(std::span<const SweepRow> rows) const {
    return trials_.back().row != &rows.back() &&
           analysis::judge_trial(rows.back(), options_.target).outcome == Trial::Outcome::kFailed;
  }

 private:
  template <typename Holds>
  [[nodiscard]] int count_if(Holds holds) const {
    return static_cast<int>(std::ranges::count_if(trials_, holds));
  }

  const SearchOptions& options_;
  std::vector<Trial> trials_;
  double most_achieved_ = 0;
  double highest_passed_ = 0;
};

int count_rows(std::span<const SweepRow> rows, Purpose purpose) {
  return static_cast<int>(std::ranges::count(rows, to_string(purpose), &SweepRow::trial));
}

std::optional<TrialRequest> next_hold(std::span<const SweepRow> rows, const Phases& phases,
                                      const SearchOptions& options, double left_s) {
  const double length_s = hold_length_s(rows, options);
  const double unused = kHoldsMax - count_rows(rows, Purpose::kHold);
  // Once a rate is confirmed, the maximum throughput comes before a higher one.
  if (phases.holds_left() <= kHoldPasses - analysis::kHoldPassesMin) {
    left_s -= phases.peaks_left() * (kPeakLength + 0.5) * options.short_s;
  }
  const auto rate = phases.hold(static_cast<int>(std::min(unused, left_s / length_s)));
  if (!rate) {
    return std::nullopt;
  }
  if (phases.is_in_burst(rows) && left_s > length_s + 2 * options.short_s) {
    return request(Purpose::kNarrow, *rate, options);  // A cheaper way to learn that it is over.
  }
  TrialRequest trial = request(Purpose::kHold, *rate, options);
  trial.measure_s = length_s;
  return trial;
}

bool is_hopeless(std::span<const SweepRow> rows, const SearchOptions& options) {
  return rows.front().achieved_per_s.value_or(0) <= 0 ||
         rows.back().safety == SafetyStatus::kViolated ||
         (rows.size() > kUndecidedMax &&
          count_rows(rows.last(kUndecidedMax), Purpose::kLimited) == 0 &&
          analysis::decided_trials(rows.last(kUndecidedMax), options.target).empty());
}

}  // namespace

double lowest_rate(const SearchOptions& options) {
  return analysis::rounded_rate(kOperationsMin / options.short_s);
}

std::optional<TrialRequest> next_trial(std::span<const SweepRow> rows, const SearchOptions& options,
                                       double left_s) {
  if (rows.empty()) {
    return TrialRequest{.purpose = Purpose::kStart, .measure_s = options.short_s};
  }
  if (is_hopeless(rows, options)) {
    return std::nullopt;
  }
  const Phases phases(rows, options);
  if (const auto rate = phases.climb(*rows.front().achieved_per_s)) {
    return request(Purpose::kBracket, *rate, options);
  }
  // Peak trials are spread over the search, so that they show a system that slows down.
  const int confirming = phases.count(Purpose::kConfirm);
  // Where too many are left out, the rest wait for the time that the holds leave.
  if (const auto rate = phases.peak(std::min(kPeaksBeforeHolds, 1 + confirming / 2));
      rate && count_rows(rows, Purpose::kPeak) - phases.count(Purpose::kPeak) < kPeaks) {
    return request(Purpose::kPeak, *rate, options);
  }
  if (const auto rate = phases.descend()) {
    return request(Purpose::kBracket, *rate, options);
  }
  const bool hurries = left_s < kHoldsReserved * options.hold_s;
  if (const auto rate = hurries ? std::nullopt : phases.narrow()) {
    return request(Purpose::kNarrow, *rate, options);
  }
  const int peaks = phases.peaks_planned();
  // The confirmed rate comes before a narrower range, in case the time runs out.
  if (confirming >=
      (hurries || phases.count(Purpose::kHold) > 0 ? analysis::kConfirmingMin : kConfirmMin)) {
    const auto hold = next_hold(rows, phases, options, left_s);
    const bool has_time =
        !hold || left_s > (phases.holds_left() + 1) * hold_length_s(rows, options);
    const int due =
        hold ? phases.peaks_between_holds() : 1 + (peaks - 1) * confirming / confirm_max(options);
    if (const auto rate = has_time ? phases.peak(std::min(due, peaks)) : std::nullopt) {
      return request(Purpose::kPeak, *rate, options);
    }
    if (hold) {
      return hold;
    }
  }
  if (const auto rate = phases.confirm()) {
    TrialRequest trial = request(Purpose::kConfirm, *rate, options);
    trial.with_baseline = phases.needs_baseline();
    return trial;
  }
  const auto rate = phases.peak(peaks);
  return rate ? std::optional(request(Purpose::kPeak, *rate, options)) : std::nullopt;
}

double seconds_left(std::span<const SweepRow> rows, const SearchOptions& options) {
  const Phases phases(rows, options);
  const auto left = [&phases](Purpose purpose, int planned) {
    return std::max(0, planned - phases.count(purpose));
  };
  const int locating = left(Purpose::kBracket, kBracketTypical) + left(Purpose::kNarrow, kNarrow);
  return options.short_s * ((phases.count(Purpose::kConfirm) == 0 ? locating : 0) +
                            kPeakLength * phases.peaks_left() +
                            kLongLength * left(Purpose::kConfirm, confirm_max(options))) +
         options.hold_s * phases.holds_left();
}

TrialRequest pair_trial(Purpose purpose, std::span<const SweepRow> rows,
                        const SearchOptions& options) {
  constexpr double kAboveConfirmed = 1.05;  // A miss at the edge must not refute that rate.
  const analysis::Capacity capacity = analysis::capacity_of(rows, options.target);
  if (purpose == Purpose::kPeak) {
    return request(purpose, kOverload * capacity.throughput.value().high_per_s, options);
  }
  // The holds may have run above the rate that they confirm.
  std::vector<Trial> aimed = analysis::counted_trials(rows, options.target);
  std::erase_if(aimed, [](const Trial& each) { return each.is(Purpose::kPair); });
  const auto held = analysis::held_rate(aimed, analysis::kHoldPassesMin);
  const double confirmed = held ? held->rate_per_s : 0;
  TrialRequest trial =
      request(purpose, std::max(capacity.edge.value().estimate_per_s, kAboveConfirmed * confirmed),
              options);
  trial.measure_s = hold_length_s(rows, options);
  return trial;
}

std::vector<TrialRequest> reference_trials(std::span<const SweepRow> rows,
                                           const SearchOptions& options) {
  const analysis::Capacity capacity = analysis::capacity_of(rows, options.target);
  const auto estimate = [](const auto& range) { return range ? range->estimate_per_s : 0; };
  const double sustained =
      capacity.held ? capacity.held->rate_per_s : estimate(capacity.within_target);
  // A system that hardly meets the target still gets a rate to be compared at.
  const double highest = std::min(estimate(capacity.throughput) / 2, std::max(sustained, 1000.0));
  std::vector<TrialRequest> trials;
  for (const double rate : {100'000.0, 10'000.0, 1000.0, 200.0}) {
    if (rate <= highest && rate >= lowest_rate(options)) {
      trials.push_back(request(Purpose::kReference, rate, options));
    }
  }
  return trials;
}

}  // namespace raftperf::experiment
