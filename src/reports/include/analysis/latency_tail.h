// SPDX-License-Identifier: Apache-2.0
//
// The latency distribution of a trial as its row stores it. Shares of several trials can be
// averaged, which merges their histograms; percentiles cannot.
#pragma once

#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "analysis/target.h"

namespace raftperf::analysis {

/// One limit of a target: at most `allowed_share` of the operations may be slower than `max_ns`.
struct TailLimit {
  std::int64_t max_ns = 0;
  double allowed_share = 0;
};

/// The limits that `target` sets for this run.
std::vector<TailLimit> tail_limits(const SweepRow& row, const Target& target);

class LatencyTail {
 public:
  /// Reads the row's percentiles, and its column `slower_than` if it has one.
  explicit LatencyTail(const SweepRow& row);

  /// The share of the responses that took longer, interpolated between the stored points.
  [[nodiscard]] double share_slower(double latency_ns) const;
  [[nodiscard]] double measure_s() const { return measure_s_; }

 private:
  double measure_s_;
  std::vector<std::pair<double, double>> points_;  ///< Latency in ns and share, by rising latency.
};

struct LatencyBand {
  double estimate_ns = 0;
  double low_ns = 0;
  double high_ns = 0;
};

/// The latency that `share` of the responses of all these trials at one rate exceed, with a
/// confidence interval from the spread between the trials. REQUIRES: at least one trial.
LatencyBand merged_latency(std::span<const LatencyTail> trials, double share);

}  // namespace raftperf::analysis
