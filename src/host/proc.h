// SPDX-License-Identifier: Apache-2.0
//
// What the kernel tells of processes: which is which, who holds a port, what they use.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/machine_cpu.h"
#include "base/result.h"

namespace raftperf::cluster {

/// The environment variable by which every process of a cluster carries its run token.
inline constexpr const char* kRunTokenVariable = "RAFTPERF_RUN_TOKEN";

/// Which process is meant, beyond its pid, which the kernel hands out again.
struct ProcessIdentity {
  pid_t pid = -1;                ///< Also its process group and session.
  std::uint64_t start_time = 0;  ///< In clock ticks since boot: field 22 of /proc/PID/stat.
  std::uint64_t run_token = 0;   ///< Of the run that started it; tells boots apart.

  friend bool operator==(const ProcessIdentity&, const ProcessIdentity&) = default;
};

/// One line of /proc/PID/stat, as far as we need it.
struct ProcessStat {
  char state = '?';  ///< Of the first thread; 'Z' and 'X' are dead.
  pid_t group = -1;
  int threads = 0;  ///< The first one included, dead or not, until the process is reaped.
  std::uint64_t start_time = 0;

  /// Whether any thread runs. A process that ends loses its first thread before the others,
  /// which may hold its ports and its memory for a while.
  [[nodiscard]] bool alive() const noexcept {
    return (state != 'Z' && state != 'X') || threads > 1;
  }
};

/// Nothing if there is no such process.
std::optional<ProcessStat> read_process_stat(pid_t pid);

/// The run token in the environment of a process, as it was when it was executed.
/// Nothing if there is none, or if it is not ours to read.
std::optional<std::uint64_t> read_run_token(pid_t pid);

/// The arguments of a process joined by blanks, for a message; "" if it has gone.
std::string read_command(pid_t pid);

/// Whether the process that `identity` means still runs. False for a zombie, and for
/// another program that was given the pid since.
bool is_running(const ProcessIdentity& identity);

/// Whether it is there and no zombie, by pid and start time alone: also before it was executed.
bool is_alive(const ProcessIdentity& identity);

/// Of the calling process, without a run token.
ProcessIdentity this_process();

/// Names this process among all machines, boots and containers.
std::string this_owner();
/// The process that `this_owner` named, if it is, or was, one of this machine and container.
std::optional<ProcessIdentity> find_owner(const std::string& owner);

/// What has become of a process.
enum class Liveness : std::uint8_t {
  kRunning,
  kGone,
  kNotOurs,  ///< The pid belongs to another program now. Never to be signalled.
};

/// "running", "gone", "not ours".
std::string_view to_string(Liveness liveness) noexcept;

Liveness liveness(const ProcessIdentity& identity);

/// Every numeric name in /proc.
std::vector<pid_t> all_pids();

/// Every living process of a group. Once its leader has been reaped, only those that carry its run
/// token: the number of the group may have become another one's. Reads a file for each of `among`:
/// milliseconds for all of /proc.
std::vector<pid_t> find_members(const ProcessIdentity& leader,
                                const std::vector<pid_t>& among = all_pids());

/// A run token as it stands in directory names: 16 hexadecimal digits.
std::string token_text(std::uint64_t run_token);

/// Not 0, which on the wire means "none".
std::uint64_t new_run_token();

/// Who holds a TCP port of this machine.
struct PortOwner {
  pid_t pid = -1;                          ///< -1 if it belongs to another user and cannot be seen.
  std::string command;                     ///< Its arguments, joined by blanks.
  std::optional<std::uint64_t> run_token;  ///< If it is a server that raftperf started.
};

/// Looks a TCP port up in /proc/net/tcp and tcp6, a listener before any other. Nothing
/// if nobody holds it. Reads the descriptors of every process: milliseconds.
std::optional<PortOwner> find_port_owner(std::uint16_t port);

/// Whether a server could listen on the port now, tried by doing it.
bool port_is_free(const std::string& host, std::uint16_t port);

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
};

/// Of these processes together; nothing if none of them is alive. Left out are threads that have
/// hardly run, and all but the 256 that ran most. `root` is the folder that holds proc. Takes about
/// 10 us a thread.
std::optional<NodeUsage> read_usage(const std::vector<pid_t>& processes,
                                    const std::filesystem::path& root = "/");

/// A reading as one line, and back; nothing if it is none.
std::string to_text(const NodeUsage& usage);
std::optional<NodeUsage> parse_usage(const std::string& text);

}  // namespace raftperf::cluster
