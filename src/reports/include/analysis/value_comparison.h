// SPDX-License-Identifier: Apache-2.0
//
// Finds the best value of a setting, or the better build, from the runs of one system in a sweep,
// paired by their repeat. docs/REGRESSIONS.md, "Best value of a setting", has the rules.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "analysis/comparison.h"

namespace raftperf::analysis {

/// The runs with one value. Its throughput is over all repeats together, and the other metrics are
/// their medians; latencies are in ns.
struct ValueResult {
  std::string label;  ///< What sets it apart: "batch_max=64", or the path of a build.
  Asked asked;        ///< The options of its runs, without the load.
  std::size_t repeats = 0;
  std::map<Metric, double> metrics{};
  std::size_t overloaded_runs = 0;    ///< Includes runs with many failed operations.
  std::optional<std::size_t> rank{};  ///< One more than the number of values that beat it.
  /// The runs with a failure or a violation, whether their metrics count or not.
  std::size_t failed_runs = 0;
  std::optional<double> payload_bytes{};
  std::optional<std::uint64_t> nodes{};
  std::optional<double> leader_cpu_us{};  ///< The leader's CPU time per operation.
};

/// Value `a` against value `b`, over the repeats that both have.
struct ValuePair {
  std::size_t a = 0;  ///< Index into `ValueComparison::values`.
  std::size_t b = 0;  ///< Index into `ValueComparison::values`.
  std::size_t repeats = 0;
  std::size_t a_failed_more = 0;  ///< Repeats in which `a` had more overloaded runs than `b`.
  std::size_t b_failed_more = 0;
  /// a / b, for the metrics that have a confidence interval.
  std::map<Metric, Contrast> contrasts{};
  Samples failed{};           ///< The failed share in each repeat.
  bool a_has_failed = false;  ///< Whether `a` has any `ValueResult::failed_runs`.
  bool b_has_failed = false;

  [[nodiscard]] ValuePair reversed() const;
  /// Only `b` has failed, or it was overloaded more often in every repeat, or failed a larger share
  /// of its operations.
  [[nodiscard]] bool b_fails_more() const;
  /// Whether `b_fails_more`, and `a` is not slower in a metric that those failures cannot have
  /// improved.
  [[nodiscard]] bool a_wins_by_failures() const;
  /// Whether `a` has failed, was overloaded more often in half of the repeats, or seems to fail
  /// more operations. Then it neither wins nor ties, whatever its other metrics say.
  [[nodiscard]] bool a_may_fail_more() const;
  /// The first of `metrics` in which `a` is better, if it is worse in none.
  [[nodiscard]] std::optional<Metric> a_wins_by(const std::vector<Metric>& metrics) const;
  /// The verdict on `a`: by failures, or else by all of `metrics`.
  [[nodiscard]] Verdict verdict(const std::vector<Metric>& metrics) const;
};

struct ValueComparison {
  std::string system;
  /// The deciding metrics: throughput, or in an open loop p50 and p99.
  std::vector<Metric> metrics;
  std::vector<double> loads;  ///< Rates or numbers of clients that every value has.
  std::size_t repeats = 0;    ///< The most that any pair has.
  bool is_interleaved = true;
  std::vector<ValueResult> values{};  ///< At least two, the best first.
  /// The pairs with a < b. Among very many values, only the pairs of the first value.
  std::vector<ValuePair> pairs{};
  std::vector<std::string> notes{};
  std::optional<std::size_t> baseline{};  ///< After `ab`: the value that ratios refer to.
  Conditions conditions{};                ///< The conditions of one of the compared runs.

  [[nodiscard]] bool is_closed() const { return metrics.front() == Metric::kAchieved; }
  /// Whether the payloads differ. If so, the values did different work, and none of them is better.
  [[nodiscard]] bool varies_payload() const;
  /// Whether the cluster size varies on shared cores. If so, more nodes have fewer cores each,
  /// which they would not have on machines of their own.
  [[nodiscard]] bool varies_nodes_on_shared_cores() const;
  [[nodiscard]] std::optional<ValuePair> pair(std::size_t a, std::size_t b) const;
  /// The first value and those that it does not beat. One alone is the winner.
  [[nodiscard]] std::vector<std::size_t> leaders() const;
};

/// One for each system whose sweep rows differ in more than their load. Rows may have any order.
std::vector<ValueComparison> compare_values(const std::vector<SweepRow>& rows);

/// "throughput", "p50" or "p99".
std::string_view metric_word(Metric metric);

/// Appends the pairs to `pairs` of an answer's JSON, and the tables as its `settings`.
void add_to_answer(const std::vector<ValueComparison>& comparisons, record::Json& answer);

}  // namespace raftperf::analysis
