// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "base/files.h"
#include "base/result.h"
#include "net/socket.h"

namespace raftperf::cluster {

/// Keeps every other raftperf off some ports, whether or not a server listens on them.
///
/// Each port is reserved by binding a Unix socket to an abstract name. Like the port, that name is
/// shared by all users of a network namespace. The kernel frees it when the last process with the
/// descriptor ends, so nothing is ever left to clean up.
class PortReservation {
 public:
  /// Reserves all of the ports for the nodes of a new cluster, or none if there is a `conflict`.
  static Result<PortReservation> for_cluster(const std::set<std::uint16_t>& ports);

  /// Reserves the ports of nodes that a client uses but did not start: no new cluster gets them,
  /// even if theirs is stopped meanwhile. Never conflicts, and ignores the nodes on other machines.
  static PortReservation for_client(const std::vector<net::Endpoint>& nodes);

  /// The lowest port that was reserved already.
  [[nodiscard]] std::optional<std::uint16_t> conflict() const noexcept { return conflict_; }

  /// A process that inherits these holds the reservation too.
  [[nodiscard]] std::vector<int> descriptors() const;

 private:
  std::vector<FileDescriptor> sockets_;
  std::optional<std::uint16_t> conflict_;
};

/// Whether a reservation `for_client` has the port.
bool port_has_client(std::uint16_t port);

}  // namespace raftperf::cluster
