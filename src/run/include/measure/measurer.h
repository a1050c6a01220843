// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "cluster/failed_start.h"
#include "measure/session.h"
#include "plan/place.h"

namespace raftperf::run {

/// Whether the plan is a closed loop that can share this machine with others in interleaved time
/// slices. It cannot if something beside the load, such as a fault or a profiler, follows the wall
/// clock.
bool can_be_sliced(const Plan& plan);

struct SlicedPlan {
  std::size_t cluster = 0;
  Plan plan;  ///< REQUIRES: `can_be_sliced`, and `reuses_nodes`.
  SessionCallbacks callbacks{};
};

struct EndedJob {
  std::size_t number = 0;
  SessionResult result;
};

/// Turns a plan into a record. Experiments depend on this interface only, so that their tests can
/// simulate it. Nodes that it started stop with it at the latest. One thread.
class Measurer {
 public:
  Measurer() = default;
  virtual ~Measurer() = default;
  Measurer(const Measurer&) = delete;
  Measurer& operator=(const Measurer&) = delete;

  /// Brings the cluster up unless it runs, measures it, has the record here, and stops what was
  /// started, on whichever machines. Blocks; the signals shorten it, and what was measured until
  /// then is recorded.
  virtual SessionResult measure(const Plan& plan, const SessionCallbacks& callbacks) = 0;

  /// Stops the nodes that a plan with `reuses_nodes` left running, if there are any.
  virtual cluster::FailedStop release() = 0;

  /// Makes the other calls apply to this cluster, so that several can exist. At first it is 0.
  virtual void select(std::size_t cluster) = 0;

  /// Freezes those nodes, so that they take no CPU time. The next measurement thaws them, and waits
  /// for a stable leader. REQUIRES: they run on this machine.
  virtual void freeze() = 0;

  /// Whether one of those nodes has exited, or they commit no write although they are not frozen.
  /// The next measurement then records that failure. `last` is the plan of their last run.
  [[nodiscard]] virtual bool is_impaired(const Plan& last) = 0;

  /// Measures each plan like `measure`, but interleaves their loads in short time slices. A cluster
  /// that `ignores_freeze` is frozen outside its slices, and stays so.
  virtual std::vector<SessionResult> measure_in_slices(std::span<const SlicedPlan> plans) = 0;

  /// Begins `measure` on a cluster of its own, beside other jobs, and returns at once.
  /// REQUIRES: the plan `starts_here`, and does not reuse its nodes.
  virtual void begin_job(std::size_t number, const Plan& plan,
                         const SessionCallbacks& callbacks) = 0;
  /// Returns a job that has ended; none if the time is over first.
  virtual std::optional<EndedJob> await_job(load::Duration at_most) = 0;
};

/// The measurer of real clusters. Both arguments must outlive it.
std::unique_ptr<Measurer> make_measurer(const Place& place, Signals& signals);

}  // namespace raftperf::run
