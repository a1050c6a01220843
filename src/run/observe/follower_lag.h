// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <span>
#include <vector>

#include "cluster/cluster_probe.h"
#include "record/run_record.h"

namespace raftperf::observe {

/// Estimates how much later than the leader the followers apply a write, from samples of their
/// applied indexes. By Little's law, the mean delay is the mean number of entries by which a
/// follower trails, divided by the rate of entries. So it resolves delays far below the interval of
/// the samples, as long as these are not in phase with the load.
class FollowerLag {
 public:
  /// Takes the answers that it has not seen yet.
  void add(std::span<const cluster::NodeView> nodes);
  /// Leaves out followers with few samples, and all if the leader applied nothing.
  [[nodiscard]] std::vector<record::FollowerLagRecord> lags() const;

 private:
  using Time = std::chrono::steady_clock::time_point;

  struct Sample {
    Time at;
    std::uint64_t applied = 0;
  };
  struct Follower {
    Time seen{};
    std::vector<Sample> waiting;  ///< Newer than the leader's latest sample.
    double entries_behind = 0;    ///< Summed over `samples`.
    double samples = 0;
    double longest_s = 0;
  };

  void add_of_leader(const Sample& sample);
  /// REQUIRES: the leader has a sample that is at least as new.
  void compare(const Sample& sample, Follower& follower) const;

  cluster::LeaderView leader_;
  std::deque<Sample> of_leader_;  ///< The leader's samples in its current term, oldest first.
  std::map<int, Follower> followers_;
  double entries_ = 0;  ///< The entries that leaders applied in `seconds_`.
  double seconds_ = 0;
};

}  // namespace raftperf::observe
