// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "systems/libraft/server/raft_c.h"

namespace raftperf::libraft {

/// Counts and times the synchronous writes of the log, which libraft does not report.
///
/// libraft has one write in flight, with all entries that were appended while the one before it
/// ran. The appends that finish in one iteration of the event loop therefore shared a write.
///
/// Use it only on the loop's thread. It must outlive every append.
class SyncCounter {
 public:
  using Append = decltype(raft_io::append);

  /// `failed` gets the code of each failed write, before the library learns of it.
  explicit SyncCounter(std::function<void(int)> failed) : failed_(std::move(failed)) {}

  /// `raft_io::append`, where `inner` is the library's own.
  int append(Append inner, raft_io* io, raft_io_append* request, const raft_entry* entries,
             unsigned count, raft_io_append_cb done);
  void iteration_ended() noexcept { counted_ = false; }

  /// The counters in Prometheus' text format.
  [[nodiscard]] std::string metrics() const;

 private:
  using Clock = std::chrono::steady_clock;
  struct Request;

  static void appended(raft_io_append* own, int status);

  std::function<void(int)> failed_;
  std::uint64_t syncs_ = 0;
  std::uint64_t entries_ = 0;
  Clock::duration time_{0};
  Clock::time_point idle_since_;  ///< The next write cannot have started earlier.
  bool counted_ = false;  ///< The write that finished in this loop iteration has been counted.
};

}  // namespace raftperf::libraft
