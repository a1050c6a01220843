// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace raftperf::record {

/// What a stall is attributed to. An entry of `cluster.events` with one of these as its code is
/// timed evidence for that cause.
namespace cause {
inline constexpr std::string_view kSnapshot = "snapshot";
inline constexpr std::string_view kCompaction = "compaction";
inline constexpr std::string_view kDefragmentation = "defragmentation";
inline constexpr std::string_view kGarbageCollection = "garbage_collection";
inline constexpr std::string_view kElection = "election";
inline constexpr std::string_view kDiskSync = "disk_sync";
inline constexpr std::string_view kStopped = "stopped";   ///< Stopped by a signal or a debugger.
inline constexpr std::string_view kCpuWait = "cpu_wait";  ///< Runnable, but not running.
inline constexpr std::string_view kSteal = "steal";       ///< The hypervisor ran something else.
inline constexpr std::string_view kClient = "client";     ///< The load generator itself paused.
inline constexpr std::string_view kMachine = "machine";   ///< A whole machine stood still.
inline constexpr std::string_view kBusy = "busy";         ///< A thread computed throughout.
/// Blocked in a system call other than a sync.
inline constexpr std::string_view kBlocked = "blocked";
inline constexpr std::string_view kDown = "down";  ///< The process had exited.
inline constexpr std::string_view kUnexplained = "unexplained";
}  // namespace cause

/// A period in which operations were waiting and none completed, much longer than is usual in
/// its run.
struct StallRecord {
  double at_s = 0;  ///< Since the start of the window.
  double length_ms = 0;
  std::uint64_t operations = 0;  ///< The operations that waited for its end.
  std::string cause;
};

struct CauseRecord {
  std::string cause;
  double share = 0;    ///< This cause's share of the total length of all stalls.
  std::string detail;  ///< The evidence: "all nodes, main thread blocked in io_destroy".
  std::uint64_t count = 0;
  // These describe the stalls of this cause, as in StallsRecord.
  std::optional<double> length_ms{};
  std::optional<double> period_s{};
  std::optional<double> period_operations{};
};

/// The stalls of the measurement window. A healthy run has a count of 0 and no causes.
struct StallsRecord {
  std::uint64_t count = 0;
  std::optional<double> period_s;  ///< None without a period.
  std::optional<double> period_operations;
  std::optional<double> length_ms;  ///< The median.
  /// The share of the operations at or above p99 that a stall delayed.
  std::optional<double> tail_share;
  std::optional<std::int64_t> p99_without_ns;  ///< An estimate for the operations outside stalls.
  std::vector<CauseRecord> causes;             ///< The largest share first.
  std::vector<StallRecord> list;  ///< The stalls in time order; only the longest if there are many.
  /// The stalls' share of the window, without those in which the load generator or a machine did
  /// not run.
  std::optional<double> time_share{};
};

/// The times in the window in which one machine stood still.
struct PausesRecord {
  /// "client", the first node on it ("node1"), or "all" if client and nodes share it.
  std::string machine;
  std::uint64_t count = 0;
  double paused_ms = 0;
  double longest_ms = 0;
  std::optional<double> period_ms{};
  std::optional<double> quota_cores{};  ///< The quota of a control group that used it up.
};

}  // namespace raftperf::record
