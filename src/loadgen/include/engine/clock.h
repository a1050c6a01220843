// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <ctime>

#include "workload/time.h"

namespace raftperf::run {

/// CLOCK_MONOTONIC, as std::chrono::steady_clock reads it, and CLOCK_REALTIME. 20 ns a read.
class MonotonicClock final : public load::TimeSource {
 public:
  load::TimePoint now() noexcept override {
    timespec now;
    ::clock_gettime(CLOCK_MONOTONIC, &now);
    return load::TimePoint{std::chrono::seconds{now.tv_sec} +
                           std::chrono::nanoseconds{now.tv_nsec}};
  }
  load::Duration wall() noexcept override {
    timespec now;
    ::clock_gettime(CLOCK_REALTIME, &now);
    return std::chrono::seconds{now.tv_sec} + std::chrono::nanoseconds{now.tv_nsec};
  }
};

/// CPU time that the calling thread has used so far. A system call.
inline load::Duration thread_cpu_time() noexcept {
  timespec used{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
  return std::chrono::seconds{used.tv_sec} + std::chrono::nanoseconds{used.tv_nsec};
}

}  // namespace raftperf::run
