// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <thread>

#include "base/files.h"
#include "base/result.h"
#include "host/sync_trap.h"

namespace raftperf::cluster {

/// Delays a program's disk syncs by seccomp user notification. They include the writes of
/// io_submit, through which some systems do synchronous direct writes. Needs no privilege.
class SyncDelay {
 public:
  /// An Error if the kernel cannot do it.
  static Result<void> check();

  ~SyncDelay() { stop(); }

  /// Calls `start` on a thread whose child processes are intercepted. That thread lives until the
  /// next call. REQUIRES: `start` does not sync.
  Result<void> launch(const std::function<Result<void>()>& start);

  /// Changes the delay of each later call; it is 0 at first.
  void add(std::chrono::nanoseconds delay) { delay_ns_ += delay.count(); }
  /// Later calls wait while so many are being delayed; 0, as at first, means no limit.
  void set_concurrency(std::uint64_t limit) { concurrency_ = limit; }
  [[nodiscard]] std::uint64_t delayed_calls() const { return delayed_; }
  /// The total time for which the delayed calls were really held, without that wait.
  [[nodiscard]] std::uint64_t held_ns() const { return held_ns_; }
  /// The calls that `FailedSyncs` has taken for retries.
  [[nodiscard]] std::uint64_t retries() const { return retries_; }
  /// Whether it has set up io_uring, or opened a file with O_DSYNC that io_submit does not explain.
  [[nodiscard]] bool has_unseen_syncs() const { return may_hide_syncs_ && !submits_writes_; }
  /// Decides about each call before it is delayed.
  [[nodiscard]] SyncTrap& trap() { return trap_; }

 private:
  struct Calls;

  void serve(int listener);
  /// Answers, holds or traps the next call.
  void receive(Calls& calls);
  void stop();

  std::atomic<std::int64_t> delay_ns_ = 0;
  std::atomic<std::uint64_t> concurrency_ = 0;
  std::atomic<std::uint64_t> delayed_ = 0;
  std::atomic<std::uint64_t> held_ns_ = 0;
  std::atomic<std::uint64_t> retries_ = 0;
  std::atomic<bool> may_hide_syncs_ = false;
  std::atomic<bool> submits_writes_ = false;
  SyncTrap trap_;
  FileDescriptor stopping_;
  std::thread thread_;
};

}  // namespace raftperf::cluster
