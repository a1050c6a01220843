// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cluster/monitor.h"
#include "engine/loaded_clock.h"
#include "host/keeper.h"
#include "judge/evidence.h"
#include "measure/session.h"
#include "record/safety.h"

namespace raftperf::fault {
class EmulatedNetwork;
}

namespace raftperf::run {

/// What the stages and hooks of one session share. It outlives all of them.
struct SessionState {
  const Plan& plan;
  Signals& signals;  ///< The user's.
  const SessionCallbacks& callbacks;
  RunPlan load;  ///< What is executed: the plan's load with its nodes, leader and key prefix.
  const drivers::DriverFactory* factory = nullptr;
  Signals* load_signals = nullptr;            ///< Every load on the cluster must obey these.
  fault::EmulatedNetwork* network = nullptr;  ///< That the nodes and this client are in.
  std::filesystem::path folder{};  ///< Of the results; renamed at the end of an INVALID run.
  cluster::EventLog events{};
  cluster::RunningNodes running{};
  std::optional<cluster::NodeControl> nodes{};
  std::shared_ptr<cluster::Monitor> monitor{};  ///< Null if the nodes do not report their state.
  std::vector<std::string> members{};
  bool has_cluster = true;     ///< False for the simulated server.
  bool nodes_are_new = false;  ///< They were started for this session and hold no data.
  bool client_lost = false;
  bool wrote_before =
      false;  ///< An earlier write of unknown outcome may be applied during the run.
  SessionFailure error_kind = SessionFailure::kCluster;  ///< Of the next Error.
  bool log_may_explain = false;      ///< That error, since the leader did not say what is wrong.
  std::uint64_t changes_before = 0;  ///< Leader changes before the load.
  record::RunRecord record{};
  judge::Evidence evidence{};
  std::optional<load::TimePoint> window_start{};  ///< Known once the load is over.
  /// The cluster has accepted a request, in this session or an earlier one.
  bool has_served = plan.has_served;
  bool is_unserving = false;  ///< The session's error is that the cluster serves no request.
  bool takes_turns = false;
  CpuSeconds resting = [] { return 0.0; };  ///< Of the other clusters that take turns.
  LoadedClock clock{};                      ///< All times of the record are by this clock.

  /// The events so far, dated by `clock`.
  [[nodiscard]] std::vector<cluster::Event> dated_events() const {
    std::vector<cluster::Event> all = events.events();
    for (cluster::Event& event : all) {
      event.time = clock.at(event.time);
    }
    return all;
  }

  /// In seconds since the start of the window. REQUIRES: that is known.
  [[nodiscard]] double window_time(load::TimePoint time) const {
    return std::chrono::duration<double>(time - window_start.value()).count();
  }

  [[nodiscard]] bool has_supervisor(int node) const {
    return node < std::ssize(running.keepers.nodes) &&
           running.keepers.nodes[static_cast<std::size_t>(node)];
  }

  /// Declares that a new cluster would not get past the next Error either.
  void refuse(bool is_refusal = true) {
    error_kind = is_refusal ? SessionFailure::kRefused : SessionFailure::kCluster;
  }

  /// Without those that joined during the load.
  [[nodiscard]] std::size_t first_nodes() const {
    return load.driver.nodes.size() - record.cluster.joined.size();
  }
  /// Whether raftperf started the nodes, and no other program has taken a port of theirs.
  [[nodiscard]] bool keeps_own_nodes() const {
    return !plan.is_external && judge::find_port_conflict(events.events()).empty();
  }
  /// Whether the nodes serve this session only.
  [[nodiscard]] bool is_fresh_cluster() const { return plan.starts_nodes && !plan.reuses_nodes; }
};

}  // namespace raftperf::run
