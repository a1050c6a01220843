// SPDX-License-Identifier: Apache-2.0
#include "measure/turn_order.h"

#include <algorithm>
#include <random>

#include "engine/load_in_turns.h"

namespace raftperf::run {

void give_turns(std::vector<TurnTaker> takers, std::uint64_t seed) {
  std::mt19937_64 random(seed);
  const auto loaded = [](const TurnTaker& each) {
    return each.loaded().value_or(load::Duration::max());
  };
  while (true) {
    std::erase_if(takers, [](const TurnTaker& each) { return !each.loaded(); });
    if (takers.empty()) {
      return;
    }
    // The run that was last does not go first, which would double its turn.
    std::shuffle(takers.begin(), takers.end() - 1, random);
    std::shuffle(takers.begin() + 1, takers.end(), random);
    const load::Duration least = loaded(*std::ranges::min_element(takers, {}, loaded));
    for (const TurnTaker& taker : takers) {
      if (loaded(taker) < least + kTurn) {
        taker.take_turn();
      }
    }
  }
}

}  // namespace raftperf::run
