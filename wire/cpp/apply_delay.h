// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <thread>

#include "base/result.h"
#include "base/units.h"
#include "wire/cpp/frame.h"

namespace raftperf::wire {

/// Reads the value of a server's --apply-time.
inline Result<std::chrono::nanoseconds> parse_apply_time(std::string_view text) {
  auto time = parse_duration(text);
  if (!time || *time > std::chrono::seconds{1}) {
    return Error::invalid("--apply-time: '{}' must be a duration from 0s to 1s, e.g. 100us", text);
  }
  return time;
}

/// How much longer a node takes to apply each write: its --apply-time, plus the delay of the last
/// delay_apply (SPEC.md section 11).
class ApplyDelay {
 public:
  using Duration = std::chrono::nanoseconds;
  /// A longer delay counts as this one.
  static constexpr Duration kDelayMax = std::chrono::hours{24};

  explicit ApplyDelay(Duration apply_time = {}) noexcept : apply_time_(apply_time) {}

  /// Takes the body of a delay_apply, and returns its delayed_writes. Any thread.
  std::uint64_t set(std::span<const std::byte> request) noexcept {
    const auto asked = load<std::uint64_t>(request.data());
    delay_ =
        Duration(static_cast<Duration::rep>(std::min<std::uint64_t>(asked, kDelayMax.count())));
    return delayed_writes_;
  }

  /// What the next write will take. Any thread.
  [[nodiscard]] Duration per_write() const noexcept { return apply_time_ + delay(); }

  /// Counts a write and returns what it takes, for a caller that does not block.
  Duration take() noexcept {
    const Duration added = delay();
    if (added > Duration::zero()) {
      ++delayed_writes_;
    }
    return apply_time_ + added;
  }

  /// Counts a write and blocks in `sleep(Duration)` for what it takes. One thread at a time.
  /// A sleep ends tens of microseconds late. The next writes make up for that, so the mean is
  /// exact.
  template <typename Sleep>
  void wait(const Sleep& sleep) {
    const Duration time = take();
    if (time == Duration::zero()) [[likely]] {
      return;
    }
    owed_ += time;
    while (owed_ > Duration::zero()) {
      const auto start = std::chrono::steady_clock::now();
      sleep(owed_);
      owed_ = std::max(owed_ - (std::chrono::steady_clock::now() - start), -kCreditMax);
    }
  }
  void wait() {
    wait([](Duration time) { std::this_thread::sleep_for(time); });
  }

 private:
  /// Without this limit, a process that was paused in a sleep would not wait for a long time.
  static constexpr Duration kCreditMax = std::chrono::milliseconds{1};

  [[nodiscard]] Duration delay() const noexcept { return delay_.load(std::memory_order_relaxed); }

  Duration apply_time_;
  std::atomic<Duration> delay_{};
  std::atomic<std::uint64_t> delayed_writes_{0};
  Duration owed_{};  ///< Negative after a sleep that ended late.
};

}  // namespace raftperf::wire
