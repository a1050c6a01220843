// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <mutex>
#include <optional>
#include <thread>
#include <vector>

#include "events/event_log.h"
#include "host/keeper_client.h"
#include "host/process.h"

namespace raftperf::cluster {

/// The nodes of a cluster during a run. Notes in the log, on a thread of its own, when one of them
/// ends. Thread-safe.
class NodeControl {
 public:
  /// The log must outlive it.
  NodeControl(Keepers keepers, EventLog& log);
  NodeControl(const NodeControl&) = delete;
  NodeControl& operator=(const NodeControl&) = delete;
  ~NodeControl();

  /// kTerminate is SIGTERM, and SIGKILL once the grace period of the node is over. kJoin is a
  /// start without data, as a new one of the `members`.
  enum class Action : std::uint8_t { kStop, kContinue, kKill, kStart, kTerminate, kJoin };
  /// Notes it as a planned event, and returns once it is done. A node on this machine is signalled
  /// directly: its keeper may wait for the CPU for some milliseconds.
  [[nodiscard]] Result<void> act(int node, Action action, const std::string& members = {});

  [[nodiscard]] const Keepers& keepers() const noexcept { return keepers_; }

 private:
  struct Node {
    FileDescriptor watched;          ///< A connection to its keeper.
    std::optional<Process> program;  ///< GUARDED_BY mutex_; set on this machine only.
    bool is_killed = false;          ///< GUARDED_BY mutex_; by us, directly.
  };

  void watch();

  const Keepers keepers_;
  EventLog& log_;
  std::mutex mutex_;
  std::vector<Node> nodes_;
  FileDescriptor ending_;
  std::thread thread_;
};

}  // namespace raftperf::cluster
