// SPDX-License-Identifier: Apache-2.0
//
// What the kernel knows of a worker's time. The worker itself sees only how long the iterations of
// its event loop took.
#pragma once

#include "base/files.h"
#include "workload/time.h"

namespace raftperf::run {

struct ThreadTimes {
  load::Duration ran{0};
  load::Duration cpu_wait{0};  ///< Ready to run, without a core. 0 if the kernel does not count it.
};

/// Adds up the times of the calling thread between `switch_to(true)` and `switch_to(false)`.
class ThreadStopwatch {
 public:
  ThreadStopwatch();

  /// Makes system calls only if that is a change.
  void switch_to(bool runs) noexcept {
    if (runs != runs_) [[unlikely]] {
      toggle();
    }
  }
  [[nodiscard]] const ThreadTimes& total() const noexcept { return total_; }

 private:
  void toggle() noexcept;

  FileDescriptor schedstat_;
  bool runs_ = false;
  ThreadTimes started_;
  ThreadTimes total_;
};

/// The time of the iterations that had something to do, by what the thread did in it.
struct IterationTime {
  load::Duration busy{0};  ///< CPU time.
  load::Duration cpu_wait{0};
  load::Duration overslept{0};  ///< The rest: it woke late, or was paused.
};

/// Splits `iterations`, the time of those iterations. `times` also cover the idle iterations, in
/// which a worker may spin, so they only bound the parts.
IterationTime split_iteration_time(load::Duration iterations, const ThreadTimes& times) noexcept;

}  // namespace raftperf::run
