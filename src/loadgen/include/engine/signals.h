// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>
#include <mutex>
#include <utility>
#include <vector>

#include "net/socket.h"

namespace raftperf::run {

/// Word from the outside to all workers; written by anyone, read once a turn.
class Signals {
 public:
  Signals() = default;
  /// Stops together with `shared`, which must outlive it, but has its own leader and members.
  explicit Signals(Signals* shared) noexcept : stop_(shared->stop_) {}

  /// Nothing more is scheduled; answers are still awaited.
  void stop() noexcept { stop_.store(1, std::memory_order_relaxed); }
  /// Nothing is awaited any more.
  void abandon() noexcept { stop_.store(2, std::memory_order_relaxed); }
  [[nodiscard]] bool stopping() const noexcept { return level() >= 1; }
  [[nodiscard]] bool abandoning() const noexcept { return level() >= 2; }

  void tell_leader(int node, std::uint64_t term) noexcept {
    leader_.store((term << 16U) | static_cast<std::uint16_t>(node + 1), std::memory_order_relaxed);
  }
  /// Term and node in one word, so that they belong together; 0 if nothing was told.
  [[nodiscard]] std::uint64_t leader_word() const noexcept {
    return leader_.load(std::memory_order_relaxed);
  }
  static int leader_node(std::uint64_t word) noexcept {
    return static_cast<int>(word & 0xFFFFU) - 1;
  }
  static std::uint64_t leader_term(std::uint64_t word) noexcept { return word >> 16U; }

  /// By node: its address if it serves clients, or else one without a host. Not in a signal
  /// handler.
  void tell_members(std::vector<net::Endpoint> serving) {
    const std::scoped_lock lock(mutex_);
    serving_ = std::move(serving);
    ++member_changes_;
  }
  [[nodiscard]] std::uint64_t member_changes() const noexcept {
    return member_changes_.load(std::memory_order_relaxed);
  }
  [[nodiscard]] std::vector<net::Endpoint> members() const {
    const std::scoped_lock lock(mutex_);
    return serving_;
  }

 private:
  [[nodiscard]] int level() const noexcept { return stop_.load(std::memory_order_relaxed); }

  std::atomic<int> own_stop_{0};
  std::atomic<int>& stop_ = own_stop_;
  std::atomic<std::uint64_t> leader_{0};
  std::atomic<std::uint64_t> member_changes_{0};
  mutable std::mutex mutex_;
  std::vector<net::Endpoint> serving_;  // GUARDED_BY mutex_
};

}  // namespace raftperf::run
