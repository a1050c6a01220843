// SPDX-License-Identifier: Apache-2.0
#include "measure/slice_order.h"

#include <algorithm>
#include <random>

#include "engine/sliced_load.h"

namespace raftperf::run {

void give_slices(std::vector<SliceTaker> takers, std::uint64_t seed) {
  std::mt19937_64 random(seed);
  const auto loaded = [](const SliceTaker& each) {
    return each.loaded().value_or(load::Duration::max());
  };
  while (true) {
    std::erase_if(takers, [](const SliceTaker& each) { return !each.loaded(); });
    if (takers.empty()) {
      return;
    }
    // The run that was last does not go first, which would double its time slice.
    std::shuffle(takers.begin(), takers.end() - 1, random);
    std::shuffle(takers.begin() + 1, takers.end(), random);
    const load::Duration least = loaded(*std::ranges::min_element(takers, {}, loaded));
    for (const SliceTaker& taker : takers) {
      if (loaded(taker) < least + kSlice) {
        taker.run_slice();
      }
    }
  }
}

}  // namespace raftperf::run
