// SPDX-License-Identifier: Apache-2.0
#include "load/swap_chains.h"

#include <algorithm>
#include <iterator>

namespace raftperf::load {

bool ChainEnd::allows(std::uint64_t found) const {
  return found == value || std::ranges::count(open, found) > 0;
}

SwapChains::SwapChains(std::uint64_t first_key, std::uint32_t key_step, std::uint32_t slots)
    : chains_(slots) {
  for (std::uint64_t slot = 0; slot < slots; ++slot) {
    chains_[slot].key = first_key + slot * key_step;
  }
}

void SwapChains::mismatched(std::uint32_t slot, std::uint64_t desired, std::uint64_t found,
                            Duration now) {
  const ChainEnd& chain = chains_[slot];
  if (chain.value == 0) {
    return;
  }
  // A write that was sent again finds its own value.
  if (found != desired && !chain.allows(found)) {
    if (found_.breaks++ == 0) {
      found_.first_broken_key = chain.key;
      found_.first_break = now;
    }
    swapped(slot, 0);
    return;
  }
  swapped(slot, found);
}

void SwapChains::left_open(std::uint32_t slot, std::uint64_t desired) {
  if (chains_[slot].value != 0) {
    chains_[slot].open.push_back(desired);
  }
}

SentChains SwapChains::sent() const {
  SentChains sent = found_;
  std::ranges::copy_if(chains_, std::back_inserter(sent.ends),
                       [](const ChainEnd& chain) { return chain.value != 0; });
  return sent;
}

}  // namespace raftperf::load
