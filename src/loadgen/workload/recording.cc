// SPDX-License-Identifier: Apache-2.0
#include "workload/recording.h"

#include <algorithm>
#include <utility>

#include "workload/arrival_schedule.h"

namespace raftperf::load {

Recording::Recording(std::vector<Duration> instants) : Recording(std::move(instants), {}) {}

Recording::Recording(std::vector<Duration> edges, std::vector<std::uint64_t> before)
    : edges_(std::move(edges)), before_(std::move(before)) {}

std::uint64_t Recording::busiest(Duration from, Duration to) const noexcept {
  std::uint64_t most = 0;
  for (std::uint64_t k = count_before(from); k < size() && at(k) < to;) {
    const Duration end = from + ((at(k) - from) / kIntervalLength + 1) * kIntervalLength;
    const std::uint64_t next = count_before(std::min(end, to));
    most = std::max(most, next - k);
    k = next;
  }
  return most;
}

Duration Recording::at(std::uint64_t k) const noexcept {
  if (before_.empty()) {
    return edges_[k];
  }
  const auto next =
      static_cast<std::size_t>(std::ranges::upper_bound(before_, k) - before_.begin());
  const auto length = static_cast<std::uint64_t>((edges_[next] - edges_[next - 1]).count());
  const Uint128 into =
      Uint128{k - before_[next - 1]} * length / (before_[next] - before_[next - 1]);
  return edges_[next - 1] + Duration{static_cast<std::int64_t>(into)};
}

std::uint64_t Recording::count_before(Duration time) const noexcept {
  const auto next =
      static_cast<std::size_t>(std::ranges::lower_bound(edges_, time) - edges_.begin());
  if (before_.empty() || next == 0) {
    return next;
  }
  if (next == edges_.size()) {
    return size();
  }
  const auto length = static_cast<std::uint64_t>((edges_[next] - edges_[next - 1]).count());
  const auto into = static_cast<std::uint64_t>((time - edges_[next - 1]).count());
  const Uint128 scaled = Uint128{into} * (before_[next] - before_[next - 1]);
  return before_[next - 1] + static_cast<std::uint64_t>((scaled + length - 1) / length);
}

}  // namespace raftperf::load
