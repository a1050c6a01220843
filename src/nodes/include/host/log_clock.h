// SPDX-License-Identifier: Apache-2.0
//
// Dates the lines of a node's log by when they were written, whatever time stamps they have.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "base/files.h"
#include "host/keeper_client.h"

namespace raftperf::cluster {

/// The log had reached this size by that time.
struct LogMark {
  std::uint64_t size = 0;
  std::chrono::steady_clock::time_point time;
};

/// The supervisor's side. Its thread sleeps until the log grows. It notes nothing if the machine
/// has no thread or inotify instance left.
class LogClock {
 public:
  /// REQUIRES: the log exists.
  explicit LogClock(std::filesystem::path log);
  LogClock(const LogClock&) = delete;
  LogClock& operator=(const LogClock&) = delete;
  ~LogClock();

  /// One line with the first marks beyond the size `offset`, each as its size and its age.
  [[nodiscard]] std::string marks_text(std::string_view offset) const;

 private:
  void watch();
  void note_size();

  const std::filesystem::path log_;
  const FileDescriptor changes_;
  const FileDescriptor stop_;
  mutable std::mutex mutex_;
  std::vector<LogMark> marks_;  // GUARDED_BY mutex_
  std::thread thread_;
};

/// The marks of a node's log beyond the size `offset`, on this machine's clock. Blocks.
std::vector<LogMark> read_log_marks(const Keepers& keepers, std::size_t node, std::uint64_t offset);

}  // namespace raftperf::cluster
