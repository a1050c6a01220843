// SPDX-License-Identifier: Apache-2.0
#include "host/port_reservation.h"

#include <gtest/gtest.h>

#include "tests/cluster/fixture.h"

namespace raftperf::cluster {
namespace {

TEST(PortReservationTest, TakesAllPortsOrNone) {
  const std::uint16_t low = free_ports(1);
  const std::uint16_t high = free_ports(1);
  {
    const auto first = PortReservation::for_cluster({high});
    EXPECT_EQ(first->conflict(), std::nullopt);
    const auto second = PortReservation::for_cluster({low, high});
    EXPECT_EQ(second->conflict(), high);
    EXPECT_EQ(PortReservation::for_cluster({low})->conflict(), std::nullopt);
  }
  EXPECT_EQ(PortReservation::for_cluster({low, high})->descriptors().size(), 2U);
}

TEST(PortReservationTest, TheLastClientOfAClusterKeepsItsPort) {
  const net::Endpoint node{.host = "127.0.0.1", .port = free_ports(1)};
  auto nodes = PortReservation::for_cluster({node.port});
  auto first = PortReservation::for_client({node});
  auto second = PortReservation::for_client({node});
  *nodes = {};
  first = {};
  EXPECT_EQ(PortReservation::for_cluster({node.port})->conflict(), node.port);
  second = {};
  EXPECT_EQ(PortReservation::for_cluster({node.port})->conflict(), std::nullopt);
}

}  // namespace
}  // namespace raftperf::cluster
