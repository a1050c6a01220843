// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <vector>

#include "host/keeper_client.h"
#include "host/machine_report.h"
#include "metrics/judgement.h"

namespace raftperf::observe {

/// Keeps one pause detector on the client's machine, and one on each other machine of the nodes. A
/// node's supervisor runs it where there is one, so that a pause of the client alone does not count
/// as a pause of its machine. A node without a supervisor is left out.
class MachineWatch {
 public:
  explicit MachineWatch(const cluster::Keepers& keepers);

  /// Ends the watch. The client's machine comes first; one that no longer answers is left out.
  /// `start` is the run's first instant, and `leader` the node that led throughout, if one did.
  std::vector<load::WatchedMachine> finish(load::TimePoint start, load::Window window,
                                           std::optional<int> leader);

 private:
  /// A reading of a supervisor's clock, and how far that was ahead of ours.
  struct Reading {
    cluster::MachineReading there;
    load::Duration ahead{0};
  };
  struct Post {
    net::Endpoint keeper;
    FileDescriptor connection;
    Reading first{};
    std::vector<int> nodes{};

    [[nodiscard]] std::optional<Reading> read_clock() const;
    /// On our clock.
    [[nodiscard]] std::optional<cluster::DetectedPauses> fetch_pauses() const;
  };

  const cluster::MachineIdentity here_ = cluster::machine_identity();
  std::vector<Post> posts_;  ///< The client's machine comes first, unless `own_` watches it.
  std::optional<cluster::PauseDetector> own_;
};

}  // namespace raftperf::observe
