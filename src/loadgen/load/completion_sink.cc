// SPDX-License-Identifier: Apache-2.0
#include "load/completion_sink.h"

#include <chrono>

namespace raftperf::load {
namespace {

constexpr int kReadingsMax = 10;
// A worker polls every 10 ms, so by then it has read all that was stamped before the step.
constexpr Duration kDoubtFor = std::chrono::seconds{1};

}  // namespace

KernelStamps::KernelStamps(TimeSource& clock) noexcept
    : clock_(clock), distance_(read_both().distance) {}

/// Both clocks cannot be read at once, and the thread may lose its core in between: the best of
/// some readings.
KernelStamps::Reading KernelStamps::read_both() const noexcept {
  Reading best{.distance = Duration{0}, .error = Duration::max()};
  for (int i = 0; i < kReadingsMax && best.error > kPrecision / 2; ++i) {
    const TimePoint before = clock_.now();
    const Duration wall = clock_.wall();
    const Duration error = (clock_.now() - before) / 2;
    if (error < best.error) {
      best = {.distance = wall - before.time_since_epoch() - error, .error = error};
    }
  }
  return best;
}

void KernelStamps::calibrate(TimePoint now) noexcept {
  const Reading reading = read_both();
  if (std::chrono::abs(reading.distance - distance_) > kPrecision + reading.error) {
    distance_ = reading.distance;
    believed_from_ = now + kDoubtFor;
  }
}

}  // namespace raftperf::load
