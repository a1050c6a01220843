// SPDX-License-Identifier: Apache-2.0
#include "host/port_reservation.h"

#include <fmt/format.h>

#include <utility>

#include "base/collections.h"
#include "base/prefixed.h"
#include "host/abstract_name.h"

namespace raftperf::cluster {
namespace {

// A name has one holder, so each client of a port takes a slot. Further ones rely on these.
constexpr int kClusterSlot = 0;
constexpr int kClientSlots = 16;

/// Every release must use these names, or it would not see the reservations of the others.
AbstractName port_slot(std::uint16_t port, int slot) {
  return AbstractName(fmt::format("raftperf/port/{}/{}", port, slot));
}

}  // namespace

Result<PortReservation> PortReservation::for_cluster(const std::set<std::uint16_t>& ports) {
  PortReservation reservation;
  // The order is ascending, so that if two callers want overlapping ports at once, one gets them.
  for (const std::uint16_t port : ports) {
    TRY_ASSIGN(FileDescriptor holder,
               prefixed("cannot reserve ports: ", port_slot(port, kClusterSlot).take()));
    if (!holder.valid() || port_has_client(port)) {
      reservation.sockets_.clear();
      reservation.conflict_ = port;
      break;
    }
    reservation.sockets_.push_back(std::move(holder));
  }
  return reservation;
}

PortReservation PortReservation::for_client(const std::vector<net::Endpoint>& nodes) {
  PortReservation reservation;
  for (const net::Endpoint& node : nodes) {
    if (!net::is_this_machine(node)) {
      continue;
    }
    for (int slot = 1; slot <= kClientSlots; ++slot) {
      if (auto holder = port_slot(node.port, slot).take(); holder && holder->valid()) {
        reservation.sockets_.push_back(*std::move(holder));
        break;
      }
    }
  }
  return reservation;
}

std::vector<int> PortReservation::descriptors() const {
  return to_vector<int>(sockets_, [&](const auto& socket) { return socket.get(); });
}

bool port_has_client(std::uint16_t port) {
  for (int slot = 1; slot <= kClientSlots; ++slot) {
    if (port_slot(port, slot).is_held()) {
      return true;
    }
  }
  return false;
}

}  // namespace raftperf::cluster
