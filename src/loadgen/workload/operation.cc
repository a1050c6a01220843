// SPDX-License-Identifier: Apache-2.0
#include "workload/operation.h"

#include <cstring>

#include "base/random.h"

namespace raftperf::load {
namespace {

constexpr std::uint64_t next_word(std::uint64_t word) noexcept {
  return word * 0x9E3779B97F4A7C15U + 0x632BE59BD9B4E019U;
}

}  // namespace

void write_payload(const Operation& operation, std::span<std::byte> out) noexcept {
  // The check of every write computes an identified payload again from its number.
  std::uint64_t word = operation.stream != 0 ? scramble(operation.value) : operation.value;
  std::size_t at = 0;
  for (; at + sizeof word <= out.size(); at += sizeof word) {
    std::memcpy(out.data() + at, &word, sizeof word);
    word = next_word(word);
  }
  if (at < out.size()) {
    std::memcpy(out.data() + at, &word, out.size() - at);
  }
  if (operation.stream != 0 && out.size() >= 2 * sizeof word) {
    std::memcpy(out.data(), &operation.stream, sizeof word);
    std::memcpy(out.data() + sizeof word, &operation.value, sizeof word);
  }
}

std::uint64_t seed_of_payload(std::span<const std::byte> value, std::size_t size) noexcept {
  std::uint64_t seed = 0;
  if (value.size() < sizeof seed) {
    return value.size();
  }
  std::memcpy(&seed, value.data(), sizeof seed);
  bool is_intact = value.size() == size;
  std::uint64_t word = seed;
  std::size_t at = 0;
  for (; is_intact && at + sizeof word <= size; at += sizeof word) {
    is_intact = std::memcmp(value.data() + at, &word, sizeof word) == 0;
    word = next_word(word);
  }
  return is_intact && std::memcmp(value.data() + at, &word, size - at) == 0 ? seed
                                                                            : scramble(~seed) | 1U;
}

}  // namespace raftperf::load
