// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "base/result.h"
#include "host/fleet.h"
#include "host/process.h"
#include "net/socket.h"

namespace raftperf::cluster {

/// How a fleet on this machine is to be made.
struct LocalFleetOptions {
  std::filesystem::path env_file;  ///< Gets the fleet's part; `.fleet/local` is beside it.
  std::filesystem::path program;   ///< raftperf itself.
  std::filesystem::path root;      ///< The source tree, which the machines do not see.
  std::chrono::seconds limit{0};   ///< It ends by itself after that.
  std::uint64_t home_mib = 0;      ///< Each machine's disk, in memory.
  int clients = 1;                 ///< Machines that share the load.
  std::vector<std::string> hides;  ///< Files and folders that the machines do not have.
  std::filesystem::path image;     ///< Their root file system; empty: this machine's.
  Interrupted interrupted;
};

/// Makes machines of namespaces: nodes and a client, each with a network, processes, a home,
/// an sshd and keys of its own, joined by a bridge that is in a namespace of its own. This
/// machine's network is not touched. Returns once all of them take commands; on an error, or
/// if we are killed, nothing of it is left. Needs root.
Result<Inventory> local_fleet_up(const LocalFleetOptions& options);

/// Ends every process in them, removes the files, and the fleet's part of .env. Done if there
/// is no local fleet. `root` is the source tree.
Result<void> local_fleet_down(const std::filesystem::path& env_file,
                              const std::filesystem::path& root);

/// For ssh's ProxyCommand with ProxyUseFdpass: connects from within the fleet's network and
/// hands the socket to ssh on standard output. Returns the exit status.
Result<int> local_fleet_connect(const std::filesystem::path& jobs, const net::Endpoint& machine);

/// `raftperf host network|machine JSON`: a process of a local fleet. Returns the exit status.
Result<int> local_fleet_process(const std::string& kind, const std::string& about);

}  // namespace raftperf::cluster
