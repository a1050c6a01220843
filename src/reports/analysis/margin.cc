// SPDX-License-Identifier: Apache-2.0
#include "analysis/margin.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "analysis/student.h"
#include "base/enum_name.h"
#include "base/json_text.h"
#include "metrics/judgement.h"

namespace raftperf::analysis {
namespace {

std::size_t index_of_build(const ValueComparison& comparison, const std::string& side) {
  const auto found = std::ranges::find(comparison.values, side, [&side](const ValueResult& each) {
    return ab_side(each.asked, side);
  });
  return static_cast<std::size_t>(found - comparison.values.begin());
}

/// `least` and `most` bound what the candidate loses.
Verdict outcome_of(double least, double most, double allowed) {
  return least > allowed   ? Verdict::kWorse
         : most <= allowed ? Verdict::kEqual
                           : Verdict::kUnresolved;
}

/// `a` is the candidate, here and below. A share below that of a carried load is always allowed.
Verdict judge_failures(const ValuePair& pair, double margin) {
  if (pair.repeats > 1 && pair.a_failed_more == pair.repeats) {
    return Verdict::kWorse;
  }
  // The margin applies both to the share that fails and to the share that is served.
  std::vector<double> differences(pair.failed.a.size());
  std::ranges::transform(pair.failed.a, pair.failed.b, differences.begin(),
                         [margin](double own, double other) {
                           return own - other - margin * std::min(other, 1 - other);
                         });
  const auto excess = paired_mean(differences, kConfidence);
  if (!excess) {
    return Verdict::kUnresolved;
  }
  const bool is_overloaded_more = 2 * pair.a_failed_more >= pair.repeats;
  return std::max(outcome_of(excess->low, excess->high, load::kFailedShareMax),
                  is_overloaded_more ? Verdict::kUnresolved : Verdict::kEqual);
}

MarginResult judge_ratio(const ValuePair& pair, Metric metric, double margin) {
  if (!pair.contrasts.contains(metric)) {
    return {};
  }
  const Contrast& ratio = pair.contrasts.at(metric);
  const auto [low, high] = *ratio.interval;
  const Verdict outcome = is_latency(metric) ? outcome_of(low - 1, high - 1, margin)
                                             : outcome_of(1 - high, 1 - low, margin);
  // A baseline that fails its slow operations looks quicker than it is.
  if (outcome == Verdict::kWorse && ratio.a_is_censored) {
    return {};
  }
  return {.outcome = outcome, .metric = metric, .margin = margin, .ratio = ratio};
}

MarginResult judge_tail(const ValuePair& pair, Metric main, const MarginCheck& check) {
  // At a fixed rate the margin is about latency. The default allows for variance, not for a loss.
  if (is_latency(main) && !check.p99_margin) {
    MarginResult strict = judge_ratio(pair, Metric::kP99, check.margin);
    if (strict.outcome == Verdict::kWorse) {
      return strict;
    }
  }
  return judge_ratio(pair, Metric::kP99, check.tail_margin());
}

std::optional<double> mean_of(const std::vector<double>& values) {
  return values.empty() ? std::nullopt
                        : std::optional(std::accumulate(values.begin(), values.end(), 0.0) /
                                        static_cast<double>(values.size()));
}

/// `main` is the throughput or p50, and leads unless another outcome is less favourable.
MarginResult margin_result(const ValuePair& pair, Metric main, const MarginCheck& check) {
  MarginResult result = judge_ratio(pair, main, check.margin);
  if (MarginResult tail = judge_tail(pair, main, check); tail.outcome > result.outcome) {
    result = std::move(tail);
  }
  if (const Verdict failures = judge_failures(pair, check.margin);
      failures > result.outcome || failures == Verdict::kWorse) {
    result = {.outcome = failures};
  }
  result.repeats = pair.repeats;
  result.failed = mean_of(pair.failed.a);
  result.failed_baseline = mean_of(pair.failed.b);
  result.fails_more = pair.reversed().b_fails_more();
  for (const auto& [metric, ratio] : pair.contrasts) {
    const bool is_shown = is_latency(metric) || metric == main;
    if (is_shown && ratio.verdict() == Verdict::kWorse) {
      result.got_worse[metric] = ratio;
    }
  }
  return result;
}

}  // namespace

MarginResult check_margin(const std::vector<SweepRow>& rows, const MarginCheck& check) {
  MarginResult result;
  for (const ValueComparison& comparison : compare_values(rows)) {
    if (const auto pair = comparison.pair(index_of_build(comparison, check.candidate),
                                          index_of_build(comparison, check.baseline))) {
      result = margin_result(*pair, comparison.metrics.front(), check);
      break;
    }
  }
  result.slice_check = check_slices(rows, check.margin);
  if (!result.slice_check.is_settled() &&
      (result.outcome == Verdict::kEqual || !result.slice_check.contradictions.empty())) {
    result.outcome = Verdict::kUnresolved;
  }
  std::set<std::string> of_candidate;
  std::set<std::string> of_baseline;
  for (const SweepRow& row : rows) {
    if (row.is_alarming()) {
      const bool is_candidate = ab_side(asked_of(row), check.baseline) == check.candidate;
      ++(is_candidate ? result.failed_runs : result.failed_runs_baseline);
      (is_candidate ? of_candidate : of_baseline).insert(row.failure_code());
    }
  }
  if (result.failed_runs + result.failed_runs_baseline > 0) {
    result.fails_more = !std::ranges::includes(of_baseline, of_candidate);
    result.outcome = result.fails_more ? Verdict::kWorse : Verdict::kUnresolved;
    result.metric = Metric::kFailed;
    result.margin.reset();
    result.ratio.reset();
  }
  return result;
}

record::Json to_json(const MarginCheck& check, const MarginResult& result) {
  const record::Json ratio = to_json(result.ratio.value_or(Contrast{}));
  record::Json got_worse = record::Json::array();
  for (const auto& [metric, unused] : result.got_worse) {
    got_worse.push_back(metric_word(metric));
  }
  if (result.fails_more) {
    got_worse.push_back(metric_word(Metric::kFailed));
  }
  return {{"baseline", check.baseline},
          {"candidate", check.candidate},
          {"margin", check.margin},
          {"outcome", enum_name(result.outcome, {"within", "within", "undecided", "worse"})},
          {"metric", result.ratio ? record::Json(metric_word(result.metric)) : record::Json()},
          {"ratio", ratio["ratio"]},
          {"low", ratio["low"]},
          {"high", ratio["high"]},
          {"repeats", result.repeats},
          {"p99_margin", check.tail_margin()},
          {"failed_share", optional_json(result.failed)},
          {"baseline_failed_share", optional_json(result.failed_baseline)},
          {"got_worse", got_worse},
          {"failed_runs", result.failed_runs},
          {"baseline_failed_runs", result.failed_runs_baseline},
          {"basis", ratio["basis"]}};
}

}  // namespace raftperf::analysis
