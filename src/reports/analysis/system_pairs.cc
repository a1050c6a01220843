// SPDX-License-Identifier: Apache-2.0
#include "analysis/system_pairs.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "analysis/trial.h"
#include "base/collections.h"

namespace raftperf::analysis {
namespace {

using Runs = std::vector<const SweepRow*>;

constexpr std::size_t kAlternationsMin = 3;

/// The question that a trial serves. Up to release 0.4 the passes gave the throughput too.
Question question_of(const SweepRow& row) {
  return is_closed_peak(row)                           ? Question::kThroughput
         : row.trial == to_string(Purpose::kReference) ? Question::kLatency
                                                       : Question::kEdge;
}

/// The trials of two systems for one question.
struct PairRuns {
  PointRuns runs;  ///< `b` has those of the first system, so that a contrast is first / second.
  /// The machine changed hands between the two often enough for a drift to affect both.
  bool interleaved = false;

  [[nodiscard]] Pairing pairing() const { return interleaved ? Pairing::kByRound : Pairing::kNone; }
};

/// The trials of one system, in the order of the table.
using RunsByQuestion = std::map<Question, Runs>;

RunsByQuestion trials_of(const std::vector<SweepRow>& rows, const SystemAnswer& system) {
  RunsByQuestion trials;
  for (const SweepRow& row : rows) {
    if (row.system == system.conditions.system && !row.trial.empty() &&
        belongs_to(row, system.conditions)) {
      trials[question_of(row)].push_back(&row);
    }
  }
  return trials;
}

PairRuns pair_runs_of(RunsByQuestion& first, RunsByQuestion& second, Question question) {
  const Runs& of_first = first[question];
  Runs both;
  std::ranges::set_union(of_first, second[question], std::back_inserter(both));
  PairRuns turns;
  std::size_t changes = 0;
  const Runs* last = nullptr;
  for (const SweepRow* row : both) {
    Runs* own = std::ranges::binary_search(of_first, row) ? &turns.runs.b : &turns.runs.a;
    changes += std::exchange(last, own) == own ? 0U : 1U;
    if (disturbance(*row).empty()) {
      own->push_back(row);
    }
  }
  // In shuffled rounds, one system may end a round and begin the next.
  const std::size_t rounds = std::min(turns.runs.a.size(), turns.runs.b.size());
  turns.interleaved = changes >= 2 * kAlternationsMin ||
                      (question == Question::kThroughput && rounds > 1 && changes > rounds);
  return turns;
}

/// The contrast in a result that all passes give together. Without interleaving, the result's range
/// is the only measure of the machine's drift.
Contrast by_passes(const RateRange& first, const PassSpread& of_first, const RateRange& second,
                   const PassSpread& of_second, bool interleaved) {
  if (interleaved && std::min(of_first.without.size(), of_second.without.size()) >= kPassesMin) {
    return paired_contrast(pseudo_values(of_second, of_first), Metric::kAchieved);
  }
  return {.change = first.estimate_per_s / second.estimate_per_s,
          .interval = Shift::Interval{first.low_per_s / second.high_per_s,
                                      first.high_per_s / second.low_per_s}};
}

/// The contrast of two limits from continuous runs, whose errors are independent. Their 90 %
/// confidence intervals allow for heavy tails, and are wide enough that this one reaches 95 % in
/// simulated comparisons.
Contrast by_intervals(const RateRange& first, const RateRange& second) {
  const auto factor = [](double a, double b) {
    return std::exp(std::hypot(std::log(a), std::log(b)));
  };
  const double ratio = first.estimate_per_s / second.estimate_per_s;
  return {.change = ratio,
          .interval = Shift::Interval{ratio / factor(first.estimate_per_s / first.low_per_s,
                                                     second.high_per_s / second.estimate_per_s),
                                      ratio * factor(first.high_per_s / first.estimate_per_s,
                                                     second.estimate_per_s / second.low_per_s)}};
}

/// A result that is only a lower bound leaves one end of the confidence interval open, and so does
/// that of a system that was still warming up. Other programs do not, if `shares_interference`.
Contrast opened(Contrast contrast, const SystemAnswer& first, const SystemAnswer& second,
                Bound Capacity::*limit, bool shares_interference) {
  const auto is_open = [&](const SystemAnswer& system) {
    const Bound bound = (*system.capacity).*limit;
    // The machine's noise alone can keep a warm-up from settling. Peaks come after it, and show
    // for themselves whether a compiler is still at work.
    const bool has_peaks = limit == &Capacity::throughput_bound && system.capacity->rounds > 0;
    return (has_peaks ? system.is_compiling : system.unsettled) ||
           (is_lower_bound(bound) && !(shares_interference && bound == Bound::kInterference));
  };
  if (auto& interval = contrast.interval) {
    // Servers whose speed never varies would otherwise be ordered by a rounding error.
    interval->low = is_open(second) ? 0 : std::min(interval->low, *contrast.change / kRatioMin);
    interval->high =
        is_open(first) ? HUGE_VAL : std::max(interval->high, *contrast.change * kRatioMin);
  }
  return contrast;
}

/// Whether neither left out disturbed passes that the other had to keep.
bool share_passes(const SystemAnswer& first, const SystemAnswer& second, const PairRuns& turns) {
  return turns.interleaved && first.capacity->left_out == 0 && second.capacity->left_out == 0;
}

/// Whether `own` missed the target in a long run at a rate that is confirmed for `other`.
bool is_outrun(const Capacity& own, const Capacity& other) {
  return other.held && std::ranges::any_of(own.refuted_per_s, [&other](double rate) {
           return rate <= other.held->rate_per_s;
         });
}

/// Long runs can withhold a win that the short trials give, but they never give one.
Contrast checked(Contrast contrast, const Capacity& a, const Capacity& b) {
  if (auto& interval = contrast.interval) {
    interval->low = is_outrun(a, b) ? std::min(interval->low, 1.0) : interval->low;
    interval->high = is_outrun(b, a) ? std::max(interval->high, 1.0) : interval->high;
  }
  return contrast;
}

Contrast limit_contrast(const SystemAnswer& first, const SystemAnswer& second,
                        const PairRuns& turns) {
  const Capacity& a = *first.capacity;
  const Capacity& b = *second.capacity;
  if (!a.confirmed || !b.confirmed || !a.within_target) {
    return {};
  }
  // Where variance left no estimated limit, the limit may be above the lowest rate that failed, up
  // to the throughput.
  const RateRange none{.high_per_s = !b.lacks_hold  ? b.failing_per_s.value_or(HUGE_VAL)
                                     : b.throughput ? b.throughput->high_per_s
                                                    : HUGE_VAL};
  const Contrast contrast =
      a.is_continuous && b.within_target && turns.interleaved
          ? by_intervals(*a.within_target, *b.within_target)
          : checked(by_passes(*a.within_target, a.limit_spread, b.within_target.value_or(none),
                              b.limit_spread, turns.interleaved),
                    a, b);
  return opened(contrast, first, second, &Capacity::bound, share_passes(first, second, turns));
}

Contrast throughput_contrast(const SystemAnswer& first, const SystemAnswer& second,
                             const PairRuns& rounds, const PairRuns& passes) {
  const Capacity& a = *first.capacity;
  const Capacity& b = *second.capacity;
  if (!a.throughput || !b.throughput) {
    return {};
  }
  const double quotient = a.throughput->estimate_per_s / b.throughput->estimate_per_s;
  if (const Contrast paired = compare_sides({rounds.runs}, Metric::kAchieved, rounds.pairing());
      paired.basis != Contrast::Basis::kApart) {
    return opened(paired.stated_as(quotient), first, second, &Capacity::throughput_bound, true);
  }
  const auto is_repeated = [](const Capacity& each) {
    return each.rounds > 0 ? each.rounds >= kPassesMin : each.confirmed;
  };
  if (!is_repeated(a) || !is_repeated(b)) {  // Too few repeats for a meaningful range.
    return {.change = quotient};
  }
  return opened(by_passes(*a.throughput, a.throughput_spread, *b.throughput, b.throughput_spread,
                          passes.interleaved)
                    .stated_as(quotient),
                first, second, &Capacity::throughput_bound,
                a.rounds == 0 && share_passes(first, second, passes));
}

Contrast latency_contrast(const PairRuns& turns, const std::set<double>& rates) {
  std::vector<PointRuns> points;
  for (const double rate : rates) {
    PointRuns& point = points.emplace_back(turns.runs);
    for (Runs* side : {&point.a, &point.b}) {
      std::erase_if(*side, [rate](const SweepRow* row) { return row->offered_per_s != rate; });
    }
  }
  return compare_sides(points, Metric::kP50, turns.pairing());
}

/// The reference rates that all systems with such trials have.
std::set<double> compared_rates(const std::vector<SweepRow>& rows) {
  std::map<double, std::set<Conditions>> by_rate;
  std::set<Conditions> all;
  for (const SweepRow& row : rows) {
    if (question_of(row) == Question::kLatency && row.offered_per_s) {
      by_rate[*row.offered_per_s].insert(row.conditions());
      all.insert(row.conditions());
    }
  }
  std::set<double> rates;
  for (const auto& [rate, systems] : by_rate) {
    if (systems == all) {
      rates.insert(rate);
    }
  }
  return rates;
}

void rank_by(Question question, Answer& answer) {
  Ranking ranking(answer.systems.size());
  for (const SystemPair& pair : answer.pairs) {
    ranking.add(pair.a, pair.b, pair.contrasts.at(question).verdict());
  }
  for (std::size_t i = 0; i < answer.systems.size(); ++i) {
    SystemAnswer& system = answer.systems[i];
    if (system.capacity && system.failed_runs == 0 &&
        (question == Question::kThroughput ? system.capacity->throughput.has_value()
         : question == Question::kLatency  ? system.common.has_value()
                                           : system.capacity->confirmed)) {
      system.ranks[question] = ranking.of(i);
    }
  }
}

}  // namespace

Contrast Answer::contrast(std::size_t first, std::size_t second, Question question) const {
  const auto key = [](const SystemPair& each) { return std::pair(each.a, each.b); };
  const std::pair wanted(std::min(first, second), std::max(first, second));
  const auto pair = std::ranges::lower_bound(pairs, wanted, {}, key);
  if (pair == pairs.end() || key(*pair) != wanted) {
    return {};
  }
  const Contrast& found = pair->contrasts.at(question);
  return first < second ? found : found.reversed();
}

void compare_systems(const std::vector<SweepRow>& rows, Answer& answer) {
  if (!answer.unlike.empty() || !answer.violations.empty() ||
      answer.measurement_versions.size() > 1) {
    return;
  }
  answer.compared_per_s = compared_rates(rows);
  auto trials = to_vector<RunsByQuestion>(
      answer.systems, [&rows](const SystemAnswer& system) { return trials_of(rows, system); });
  for (std::size_t i = 0; i < answer.systems.size(); ++i) {
    for (std::size_t j = i + 1; j < answer.systems.size(); ++j) {
      const SystemAnswer& a = answer.systems[i];
      const SystemAnswer& b = answer.systems[j];
      if (!a.capacity || !b.capacity || a.failed_runs + b.failed_runs > 0) {
        continue;
      }
      const PairRuns rounds = pair_runs_of(trials[i], trials[j], Question::kThroughput);
      const PairRuns references = pair_runs_of(trials[i], trials[j], Question::kLatency);
      const PairRuns passes = pair_runs_of(trials[i], trials[j], Question::kEdge);
      answer.pairs.push_back(
          {.a = i,
           .b = j,
           .interleaved =
               a.capacity->is_throughput_only() ? rounds.interleaved : passes.interleaved,
           .contrasts = {{Question::kThroughput, throughput_contrast(a, b, rounds, passes)},
                         {Question::kLatency, latency_contrast(references, answer.compared_per_s)},
                         {Question::kEdge, limit_contrast(a, b, passes)}}});
    }
  }
  for (const Question question : kQuestions) {
    rank_by(question, answer);
  }
  for (SystemAnswer& system : answer.systems) {
    if (const auto found = system.ranks.find(Question::kEdge);
        found != system.ranks.end() && found->second.best == found->second.worst &&
        (answer.systems.size() > 1 || !is_lower_bound(system.capacity->bound))) {
      system.rank = found->second.best;
    }
  }
}

}  // namespace raftperf::analysis
