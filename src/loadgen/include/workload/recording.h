// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <vector>

#include "workload/time.h"

namespace raftperf::load {

/// When the operations of a trace are due. Immutable. A series of rates takes memory for each of
/// its rows, and none for its operations.
class Recording {
 public:
  /// One operation at each of `instants`. REQUIRES: there is one, and they never fall.
  explicit Recording(std::vector<Duration> instants);
  /// From `edges[i]` to `edges[i + 1]`, the operations from number `before[i]` up to
  /// `before[i + 1]` are due at equal distances. Without `before`, as the other constructor.
  /// REQUIRES: both have one size, at least 2, and never fall; `before` starts with 0.
  Recording(std::vector<Duration> edges, std::vector<std::uint64_t> before);

  [[nodiscard]] std::uint64_t size() const noexcept {
    return before_.empty() ? edges_.size() : before_.back();
  }
  /// REQUIRES: k < size().
  [[nodiscard]] Duration at(std::uint64_t k) const noexcept;
  /// The number of operations that are due earlier than `time`.
  [[nodiscard]] std::uint64_t count_before(Duration time) const noexcept;
  /// The first instant after the trace: the end of its last row, or just after its last operation.
  [[nodiscard]] Duration end() const noexcept {
    return edges_.back() + Duration{before_.empty() ? 1 : 0};
  }
  /// The most operations in one of the recorder's intervals, which begin at `from`, before `to`.
  [[nodiscard]] std::uint64_t busiest(Duration from, Duration to) const noexcept;

  [[nodiscard]] const std::vector<Duration>& edges() const noexcept { return edges_; }
  [[nodiscard]] const std::vector<std::uint64_t>& before() const noexcept { return before_; }

 private:
  std::vector<Duration> edges_;
  std::vector<std::uint64_t> before_;
};

}  // namespace raftperf::load
