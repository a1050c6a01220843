// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "measure/outcome.h"
#include "measure/session_callbacks.h"
#include "plan/plan.h"

namespace raftperf::run {

class ClusterLease;

/// Checks the place for the results, brings the cluster up, runs, verifies, judges and writes the
/// record, in this order. Nodes that it starts belong to `lease`. Blocks; `signals`
/// shortens it at every stage, and what was measured until then is recorded.
SessionResult run_session(const Plan& plan, ClusterLease& lease, Signals& signals,
                          const SessionCallbacks& callbacks);

/// A session whose closed loop runs in turns, between which the caller loads other clusters.
class SlicedSession {
 public:
  SlicedSession() = default;
  virtual ~SlicedSession() = default;
  SlicedSession(const SlicedSession&) = delete;
  SlicedSession& operator=(const SlicedSession&) = delete;

  /// The loaded time so far; none once the load is over or has failed to start.
  [[nodiscard]] virtual std::optional<load::Duration> loaded() const = 0;
  /// Blocks until the turn's last reply. `others` is of the clusters that rest meanwhile.
  virtual void run_slice(const CpuSeconds& others) = 0;
  /// The steps of `run_session` after the load. REQUIRES: the load is over.
  virtual SessionResult finish() = 0;
};

/// The steps of `run_session` before the load. All arguments must outlive the session.
std::unique_ptr<SlicedSession> begin_sliced_session(const Plan& plan, ClusterLease& lease,
                                                    Signals& signals,
                                                    const SessionCallbacks& callbacks);

}  // namespace raftperf::run
