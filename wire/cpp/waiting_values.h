// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <utility>
#include <vector>

#include "wire/cpp/server_session.h"
#include "wire/cpp/store.h"

namespace raftperf::wire {

/// One connection's replies to get_value for which its output has no room yet. A request of
/// 24 bytes can ask for 16 MiB, so a server that copied every value at once could run out of memory
/// within a single read from its socket. Not thread-safe.
class WaitingValues {
 public:
  [[nodiscard]] bool empty() const noexcept { return replies_.empty(); }
  [[nodiscard]] std::size_t size() const noexcept { return replies_.size(); }

  void push(std::uint64_t correlation_id, SharedBytes value) {
    replies_.emplace_back(correlation_id, std::move(value));
  }

  /// Appends the oldest replies until `out` is larger than `size_max`, or none is left.
  void move_to(std::vector<std::byte>& out, std::size_t size_max) {
    for (; !replies_.empty() && out.size() <= size_max; replies_.pop_front()) {
      append_stored_value(out, replies_.front().first, replies_.front().second.view());
    }
  }

 private:
  std::list<std::pair<std::uint64_t, SharedBytes>> replies_;
};

}  // namespace raftperf::wire
