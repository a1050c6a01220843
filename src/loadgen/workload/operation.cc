// SPDX-License-Identifier: Apache-2.0
#include "workload/operation.h"

#include <cstring>

#include "base/random.h"

namespace raftperf::load {

void write_payload(const Operation& operation, std::span<std::byte> out) noexcept {
  // The check of every write computes an identified payload again from its number.
  std::uint64_t word = operation.stream != 0 ? scramble(operation.value) : operation.value;
  std::size_t at = 0;
  for (; at + sizeof word <= out.size(); at += sizeof word) {
    std::memcpy(out.data() + at, &word, sizeof word);
    word = word * 0x9E3779B97F4A7C15U + 0x632BE59BD9B4E019U;
  }
  if (at < out.size()) {
    std::memcpy(out.data() + at, &word, out.size() - at);
  }
  if (operation.stream != 0 && out.size() >= 2 * sizeof word) {
    std::memcpy(out.data(), &operation.stream, sizeof word);
    std::memcpy(out.data() + sizeof word, &operation.value, sizeof word);
  }
}

}  // namespace raftperf::load
