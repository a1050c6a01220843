// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "base/machine_cpu.h"

namespace raftperf::cluster {

/// CPU time of one thread since it began.
struct ThreadUsage {
  pid_t id = 0;
  std::string name;  ///< As its program calls it: at most 15 characters.
  std::chrono::nanoseconds ran{0};
  std::chrono::nanoseconds waited{0};  ///< Ready to run, while others had the cores.
};

/// Bytes over a machine's network devices, without loopback.
struct NetworkUsage {
  std::uint64_t sent = 0;
  std::uint64_t received = 0;
  std::uint64_t packets = 0;  ///< In both directions.
};

/// What the processes of a node have used since they started, at an instant of their machine's
/// clock. Only the difference of two readings means something. What is absent the kernel does not
/// tell.
struct NodeUsage {
  std::chrono::nanoseconds at{0};   ///< CLOCK_MONOTONIC there.
  std::chrono::nanoseconds cpu{0};  ///< User and system, also of threads that have ended.
  std::vector<ThreadUsage> threads;
  std::uint64_t disk_written = 0;  ///< Bytes for a disk; those for files in memory are not in it.
  // Of the machine, with all that runs on it:
  std::optional<MachineCpu> machine;
  std::optional<std::chrono::nanoseconds> disk_waited;  ///< While some program waited for a disk.
  std::optional<NetworkUsage> network;
  // Of the node again:
  pid_t process = 0;                        ///< Its first; another after a restart.
  bool counts_disk = false;                 ///< The kernel reports `disk_written`.
  std::optional<std::uint64_t> resident{};  ///< Bytes of memory.
  std::optional<std::uint64_t> disk_read{};
};

/// Of the machine, or of the network namespace, that the process with this folder in /proc is in.
std::optional<NetworkUsage> read_network(const std::filesystem::path& process);

/// Of these processes together; nothing if none of them is alive. Left out are threads that have
/// hardly run, and all but the 256 that ran most. `root` is the folder that holds proc. Takes about
/// 10 us a thread.
std::optional<NodeUsage> read_usage(const std::vector<pid_t>& processes,
                                    const std::filesystem::path& root = "/");

/// A reading as one line, and back; nothing if it is none.
std::string to_text(const NodeUsage& usage);
std::optional<NodeUsage> parse_usage(const std::string& text);

}  // namespace raftperf::cluster
