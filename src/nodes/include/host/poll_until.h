// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <poll.h>

#include <algorithm>
#include <chrono>
#include <span>

namespace raftperf::cluster {

/// Waits for an event, or until `deadline` with nanosecond resolution; for an hour at most.
inline int poll_until(std::span<pollfd> waiting, std::chrono::steady_clock::time_point deadline) {
  using namespace std::chrono_literals;
  const auto left =
      std::clamp<std::chrono::nanoseconds>(deadline - std::chrono::steady_clock::now(), 0s, 1h);
  const timespec timeout{.tv_sec = left / 1s, .tv_nsec = (left % 1s).count()};
  return ::ppoll(waiting.data(), waiting.size(), &timeout, nullptr);
}

}  // namespace raftperf::cluster
