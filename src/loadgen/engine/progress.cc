// SPDX-License-Identifier: Apache-2.0
#include "engine/progress.h"

#include <algorithm>

namespace raftperf::run {

using load::Duration;

void Progress::add(const load::Interval& interval, load::Window window) {
  if (!interval.histograms.response.empty()) {
    p50 = interval.histograms.response.at(load::kP50);
    p99 = interval.histograms.response.at(load::kP99);
  }
  books.add(interval.books);
  counts.add(interval.counts);
  // The first second of the warm-up and the last one of the window may be shorter.
  const load::Window bounds = load::interval_bounds(interval.index, window);
  const Duration length = std::min(bounds.end, window.end) - std::max(bounds.start, Duration{0});
  if (length > Duration{0}) {
    offered_per_s = static_cast<double>(interval.books.scheduled) /
                    std::chrono::duration<double>(length).count();
  }
}

}  // namespace raftperf::run
