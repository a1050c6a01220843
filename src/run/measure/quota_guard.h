// SPDX-License-Identifier: Apache-2.0
//
// Keeps a run from filling the database of a running etcd, which would then refuse the writes of
// all its clients. docs/ETCD.md describes its effect.
#pragma once

#include <atomic>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <thread>

#include "cluster/monitor.h"
#include "engine/run.h"
#include "metrics/judgement.h"

namespace raftperf::run {

/// How much a plan adds to the database, in bytes.
struct GrowthEstimate {
  double per_write = 0;
  double in_flight = 0;  ///< Can still be applied after the load stops.
  double planned = 0;    ///< The growth in an open loop's first ten minutes; 0 in a closed loop.
  double preload = 0;
  double per_deletion = 0;  ///< Deleting a key at the end adds a tombstone.
  double keys = 0;
};
GrowthEstimate estimate_growth(const RunPlan& plan, std::size_t prefix_bytes);

/// An Error if the database has no room for that growth below the limit.
Result<void> check_room(const cluster::Storage& storage, const GrowthEstimate& growth);

/// Predicts the size that the database reaches if the load stops now. Reads no clock.
class SizeForecast {
 public:
  struct Sample {
    double at_s = 0;
    std::uint64_t bytes = 0;
    std::uint64_t commit_index = 0;
    std::uint64_t applied_index = 0;
  };

  explicit SizeForecast(const GrowthEstimate& growth) : growth_(growth) {}

  void add(const Sample& sample);
  /// Assumes the fastest growth seen so far for the time since the last sample.
  [[nodiscard]] double bytes_at(double now_s) const;

 private:
  GrowthEstimate growth_;
  std::deque<Sample> recent_;
  std::uint64_t first_index_ = 0;
  double peak_bytes_per_s_ = 0;
};

/// Watches the database size on its own thread and stops the load before the limit.
class QuotaGuard {
 public:
  /// Reads size and quota from the nodes. Null for a system without a quota; an Error if
  /// `check_room` fails. `monitor` and `user` must outlive the guard.
  static Result<std::unique_ptr<QuotaGuard>> start(const cluster::StatusSource& source,
                                                   const cluster::Endpoints& nodes,
                                                   const GrowthEstimate& growth,
                                                   const cluster::Monitor& monitor,
                                                   const Signals& user);

  /// The signals for all load on the cluster. They follow the user's, which the guard never sets.
  Signals& signals() noexcept { return signals_; }
  [[nodiscard]] bool tripped() const noexcept { return tripped_at_bytes_ > 0; }
  /// The finding `quota` about the load generator. REQUIRES: tripped().
  [[nodiscard]] load::Finding finding() const;

  /// Asks the nodes again and says how much the database has grown.
  std::string describe_growth();
  /// Whether the growth that `describe_growth` found was large enough to show in its text.
  [[nodiscard]] bool has_grown() const noexcept { return has_grown_; }

 private:
  QuotaGuard(cluster::Probes probes, const cluster::Monitor& monitor)
      : probes_(std::move(probes)), monitor_(monitor) {}

  /// The storage of the node with the least room among those that respond; `full` if any is.
  Result<std::optional<cluster::Storage>> read_storage();
  void watch(const std::stop_token& stop, const GrowthEstimate& growth,
             const std::map<std::size_t, double>& limits, const Signals& user);

  cluster::Probes probes_;
  const cluster::Monitor& monitor_;
  cluster::EventLog unused_events_;
  std::unique_ptr<cluster::Monitor> fast_monitor_;  ///< Only where little room is left.
  cluster::Storage before_;
  std::map<std::size_t, double> limits_;  ///< Each node's size limit in bytes.
  bool has_grown_ = true;
  Signals signals_;
  std::atomic<double> tripped_at_bytes_{0};
  std::jthread thread_;
};

}  // namespace raftperf::run
