// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <queue>
#include <vector>

namespace raftperf::cluster {

/// The queue of an emulated disk that serves a limited number of syncs at once. No clock.
class SyncQueue {
 public:
  using TimePoint = std::chrono::steady_clock::time_point;

  /// Returns when a sync that arrives `now` and takes `length` begins. A `limit` of 0 is none.
  TimePoint admit(TimePoint now, std::chrono::nanoseconds length, std::uint64_t limit) {
    if (limit == 0) {
      return now;
    }
    TimePoint start = now;
    for (; ends_.size() >= limit; ends_.pop()) {
      start = std::max(start, ends_.top());
    }
    ends_.push(start + length);
    return start;
  }

 private:
  std::priority_queue<TimePoint, std::vector<TimePoint>, std::greater<>> ends_;
};

}  // namespace raftperf::cluster
