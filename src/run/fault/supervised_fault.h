// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "host/keeper_client.h"

namespace raftperf::fault {

/// A fault that node supervisors apply (host/node_faults.h). They undo it when this object is
/// destroyed or the process dies.
class SupervisedFault {
 public:
  /// Sends each node its command, all at once, and waits until they are in effect.
  static Result<SupervisedFault> apply(const cluster::Keepers& keepers,
                                       const std::map<int, std::string>& commands);
  /// Applies one command to every node that has a supervisor.
  static Result<SupervisedFault> apply_to_all(const cluster::Keepers& keepers,
                                              const std::string& command);

  /// The nodes that have synced since a command that traps syncs was applied.
  [[nodiscard]] Result<std::vector<int>> nodes_that_synced() const;

  /// Waits until it is undone, and returns the number of packets or calls affected.
  Result<std::uint64_t> undo();
  /// Acts like `undo`, but returns the number for each node.
  Result<std::map<int, std::uint64_t>> undo_each();

 private:
  struct Part {
    int node = 0;
    net::Endpoint keeper;
    FileDescriptor connection;
  };

  static Result<void> send(Part& part, const std::string& token, const std::string& command);

  std::vector<Part> parts_;
};

/// The node's data directory on its machine; empty if it has none, or no supervisor that answers.
std::string data_directory_of(const cluster::Keepers& keepers, std::size_t node);

}  // namespace raftperf::fault
