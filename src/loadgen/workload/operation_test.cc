// SPDX-License-Identifier: Apache-2.0
#include "workload/operation.h"

#include <gtest/gtest.h>

#include <vector>

namespace raftperf::load {
namespace {

constexpr std::uint64_t kSeed = 0x1234567890abcdef;

std::vector<std::byte> payload_of(std::size_t size) {
  std::vector<std::byte> bytes(size);
  write_payload({.value = kSeed}, bytes);
  return bytes;
}

TEST(Payload, GivesBackItsSeed) {
  for (const std::size_t size : {8U, 9U, 15U, 16U, 4099U}) {
    EXPECT_EQ(seed_of_payload(payload_of(size), size), kSeed) << size;
  }
}

TEST(Payload, WithAnyByteChangedIsThatOfNoWrite) {
  constexpr std::size_t kSize = 27;
  for (std::size_t at = 0; at < kSize; ++at) {
    std::vector<std::byte> bytes = payload_of(kSize);
    bytes[at] ^= std::byte{1};
    EXPECT_NE(seed_of_payload(bytes, kSize), kSeed) << at;
    EXPECT_NE(seed_of_payload(bytes, kSize), 0U) << at;
  }
}

TEST(Payload, OfAnotherLengthIsThatOfNoWrite) {
  for (const std::size_t size : {1U, 8U, 63U, 65U}) {
    EXPECT_NE(seed_of_payload(payload_of(size), 64), kSeed) << size;
  }
}

}  // namespace
}  // namespace raftperf::load
