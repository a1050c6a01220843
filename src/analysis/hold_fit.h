// SPDX-License-Identifier: Apache-2.0
//
// Locates the edge from the few trials that are long enough to contain a system's stalls. Their
// outcomes alone would say too little, so it also uses how far each was from its target.
#pragma once

#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "analysis/trial.h"

namespace raftperf::analysis {

/// `SweepRow::tail_excess`; none if the trial's search had another target.
std::optional<double> tail_excess(const SweepRow& row, const Target& target);

/// Below an estimate of the edge, for a machine that drifts and a run with one stall more.
inline constexpr double kHoldMargin = 0.9;
inline constexpr double kHoldMissChance = 0.1;  ///< That a hold is aimed at.

/// A Bayesian fit of excess = (rate / edge)^k * (1 - edge / throughput) / (1 - rate / throughput),
/// on a grid of edges, exponents and noise levels. The second factor is the time that a backlog
/// takes to drain. k is 0 for stalls by time, 1 for stalls by operation count, and higher for a
/// queue. The shorter trials form the prior.
class HoldFit {
 public:
  /// REQUIRES: a trial that `is_held`, and one that achieved something.
  HoldFit(std::span<const Trial> trials, const Target& target);

  /// The edge is below this rate with this probability.
  [[nodiscard]] double edge(double probability) const;
  /// A rate that one more hold is unlikely to miss.
  [[nodiscard]] double safe_rate() const;

 private:
  struct Model {
    double edge_per_s = 0;
    double exponent = 0;
    double log_tail_at_edge = 0;
    double noise = 0;
    double weight = 0;
  };

  /// What all models need to know of a rate.
  struct Load {
    /// The logarithm of the excess, apart from a constant.
    [[nodiscard]] double log_tail(double exponent) const { return exponent * log_rate - log_idle; }

    double log_rate = 0;
    double log_idle = 0;
    double busy_per_idle = 0;
  };

  [[nodiscard]] Load load_at(double rate_per_s) const;
  /// The rate at which one more hold misses the target with this probability.
  [[nodiscard]] double rate_failing(double probability) const;
  void update(const Trial& held, const Target& target);
  /// The mean and the logistic scale of the logarithm of the excess.
  [[nodiscard]] static std::pair<double, double> expected(const Model& model, const Load& load);

  double throughput_per_s_ = 0;
  std::vector<Model> models_;  ///< By rising edge; the weights sum to 1.
};

}  // namespace raftperf::analysis
