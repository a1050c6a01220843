// SPDX-License-Identifier: Apache-2.0
//
// How much CPU time other programs take from the client and the nodes on its machine.
#pragma once

#include <filesystem>
#include <optional>

#include "base/machine_cpu.h"
#include "host/keeper_client.h"

namespace raftperf::observe {

/// CPU time so far, in seconds. Only differences have a meaning.
struct CpuUse {
  AllowedCpu allowed;
  double processes_s = 0;  ///< See `processes_cpu_s`.
  /// This process, the programs that it ran, and the local nodes with their supervisors. Unknown if
  /// no node runs here, or if any node has no supervisor that answers: it may run here.
  std::optional<double> ours_s{};
};

/// The CPU time of all processes, without the kernel's own threads. For processes that a container
/// hides, it has only the time in user mode. `root` is the folder that holds proc.
double processes_cpu_s(const std::filesystem::path& root = "/");

/// Waits for the supervisors.
CpuUse read_cpu_use(const cluster::Keepers& keepers);

/// The share of the allowed CPUs that other programs used between two readings. Unknown also if
/// these are too close for the kernel's ticks of 10 ms.
std::optional<double> neighbour_share(const CpuUse& from, const CpuUse& to);

/// The CPU time of the nodes on this machine and their supervisors; none if any supervisor does not
/// respond.
std::optional<double> local_nodes_cpu_s(const cluster::Keepers& keepers);

}  // namespace raftperf::observe
