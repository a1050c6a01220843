// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cluster/monitor.h"
#include "cluster/node_control.h"
#include "config/server_secrets.h"
#include "engine/loaded_clock.h"
#include "judge/account.h"
#include "measure/session_callbacks.h"
#include "plan/client_plan.h"

namespace raftperf::fault {
class EmulatedNetwork;
}

namespace raftperf::run {

/// The inputs of a session's hooks and checks. Only the session writes to it; they return what they
/// find. It outlives all of them.
struct SessionContext {
  const ClientPlan& plan;
  Signals& signals;  ///< The user's requests to stop.
  const SessionCallbacks& callbacks;
  cluster::EventLog& events;  ///< Any thread may append to it.
  RunPlan load =
      plan.load;  ///< What is executed: the plan's load with its nodes, leader and key prefix.
  bool starts_nodes = false;
  record::ServerSettings server_settings{};  ///< They may contain credentials, which are redacted.
  const drivers::DriverFactory* factory = nullptr;
  Signals* load_signals = &signals;           ///< Every load on the cluster must obey these.
  fault::EmulatedNetwork* network = nullptr;  ///< The network of the nodes and this client.
  std::filesystem::path folder{};  ///< The results directory; renamed at the end of an INVALID run.
  bool is_interleaved = false;  ///< The load runs in time slices, between those of other clusters.
  CpuSeconds others_cpu = [] { return 0.0; };  ///< The CPU time of those other clusters.
  LoadedClock clock{};                         ///< All times of the record are by this clock.

  // Known once the nodes run.
  cluster::RunningNodes running{};
  std::shared_ptr<cluster::NodeControl> nodes{};
  bool has_cluster = true;     ///< False for the simulated server.
  bool nodes_are_new = false;  ///< They were started for this session and hold no data.
  std::shared_ptr<cluster::Monitor> monitor{};  ///< Null if the nodes do not report their state.
  std::vector<std::string> members{};

  // Known once the load starts.
  bool wrote_before =
      false;  ///< An earlier write of unknown outcome may be applied during the run.
  std::uint64_t changes_before = 0;  ///< Leader changes before the load.

  // Known once the load is over.
  std::optional<load::TimePoint> window_start{};
  bool client_lost = false;
  std::size_t joined = 0;  ///< The number of nodes that joined during the load.

  /// The events so far, dated by `clock`.
  [[nodiscard]] std::vector<cluster::Event> dated_events() const {
    std::vector<cluster::Event> all = events.events();
    for (cluster::Event& event : all) {
      event.time = clock.at(event.time);
    }
    return all;
  }

  /// Converts a time to seconds since the start of the window. REQUIRES: that is known.
  [[nodiscard]] double window_time(load::TimePoint time) const {
    return load::seconds(time - window_start.value());
  }

  /// The number of nodes, without those that joined during the load.
  [[nodiscard]] std::size_t first_nodes() const { return load.driver.nodes.size() - joined; }
  /// Whether raftperf started the nodes, and no other program has taken a port of theirs.
  [[nodiscard]] bool keeps_own_nodes() const {
    return !plan.is_external && judge::find_port_conflict(events.events()).empty();
  }
  /// Whether the nodes serve this session only.
  [[nodiscard]] bool is_fresh_cluster() const { return starts_nodes && !plan.reuses_nodes; }
};

}  // namespace raftperf::run
