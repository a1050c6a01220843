// SPDX-License-Identifier: Apache-2.0
#include "measure/rotation.h"

#include <algorithm>

#include "base/check.h"
#include "base/random.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;

// A shorter slice gives more to a system that waits, and a longer one cancels less noise.
constexpr load::Duration kSlice = 25ms;
// A freeze and a thaw wake every thread, at some 20 us of CPU time each. With this much for each
// thread, that takes 2 % of a slice on two cores.
constexpr load::Duration kSlicePerThread = 500us;
// The mean time for which a cluster is frozen. hashicorp/raft's leader steps down after 500 ms,
// which is also why the order is fixed: a shuffled one would double the longest freeze.
constexpr load::Duration kFreezeMax = 200ms;

/// From 80 to 120 % of `mean`, so that a periodic pause cannot always fall into a freeze.
load::Duration varied(load::Duration mean, std::uint64_t number) {
  return mean * static_cast<std::int64_t>(80 + scramble(number) % 41) / 100;
}

}  // namespace

std::vector<load::Duration> rotate(const Rotating& rotating, load::TimePoint counted_from,
                                   load::TimePoint end) {
  CHECK(rotating.clusters > 1);
  const load::Duration mean =
      std::min(std::max(kSlice, kSlicePerThread * rotating.threads),
               kFreezeMax / static_cast<std::int64_t>(rotating.clusters - 1));
  std::vector<load::Duration> ran(rotating.clusters);
  for (std::size_t i = 0; i < rotating.clusters; ++i) {
    rotating.freeze(i);
  }
  load::TimePoint now = rotating.sleep_until({});
  for (std::size_t slice = 0; now < end && !rotating.is_interrupted(); ++slice) {
    const std::size_t i = slice % rotating.clusters;
    const load::TimePoint from = std::max(now, counted_from);
    rotating.thaw(i);
    now = rotating.sleep_until(std::min(end, now + varied(mean, slice)));
    rotating.freeze(i);
    ran[i] += std::max(std::min(now, end) - from, load::Duration{0});
  }
  for (std::size_t i = 0; i < rotating.clusters; ++i) {
    rotating.thaw(i);
  }
  return ran;
}

}  // namespace raftperf::run
