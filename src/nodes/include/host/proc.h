// SPDX-License-Identifier: Apache-2.0
//
// What the kernel tells of processes: which is which.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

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

/// Whether it was sent SIGKILL and has not been reaped.
bool is_being_killed(pid_t pid);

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

}  // namespace raftperf::cluster
