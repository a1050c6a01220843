// SPDX-License-Identifier: Apache-2.0
#include "tests/e2e/port_block.h"

#include <optional>
#include <random>

#include "base/check.h"
#include "host/port_reservation.h"
#include "host/ports.h"
#include "net/socket.h"

namespace raftperf::e2e {
namespace {

// Below the ports that Linux gives to outgoing connections (from 32768).
constexpr int kFirst = 20000;
constexpr int kSize = 400;  // A comparison puts its second cluster on the next free hundreds.
constexpr int kBlocks = 30;
constexpr int kNodesMax = 10;
constexpr int kTries = 1000;

bool is_free(int port) {
  const auto number = static_cast<std::uint16_t>(port);
  const auto reservation = cluster::PortReservation::for_cluster({number});
  return reservation && !reservation->conflict() && cluster::port_is_free("127.0.0.1", number);
}

/// Nothing if another test has it.
std::optional<FileDescriptor> own_block(int base) {
  auto owner = net::listen_on("127.0.0.1", static_cast<std::uint16_t>(base + kSize - 1));
  return owner ? std::optional(*std::move(owner)) : std::nullopt;
}

}  // namespace

PortBlock::PortBlock(int peers_offset) {
  const int blocks_on = peers_offset / kSize;
  const auto blocks = static_cast<unsigned>(kBlocks - blocks_on);
  std::random_device random;
  for (int i = 0; i < kTries; ++i) {
    const int base = kFirst + kSize * static_cast<int>(random() % blocks);
    auto owner = own_block(base);
    auto peers_owner =
        blocks_on > 0 ? own_block(base + kSize * blocks_on) : std::optional(FileDescriptor());
    bool all_free = owner && peers_owner;
    for (int node = 0; node < kNodesMax && all_free; ++node) {
      all_free = is_free(base + node) && is_free(base + peers_offset + node);
    }
    if (all_free) {
      base_ = static_cast<std::uint16_t>(base);
      owner_ = *std::move(owner);
      peers_owner_ = *std::move(peers_owner);
      return;
    }
  }
  CHECK(base_ != 0);
}

}  // namespace raftperf::e2e
