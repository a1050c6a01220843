// SPDX-License-Identifier: Apache-2.0
#include "observe/round_trip.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

namespace raftperf::observe {

std::optional<load::Duration> round_trip_to(const net::Endpoint& node) {
  const auto connection = net::connect_to(node, std::chrono::milliseconds{500});
  tcp_info info{};
  socklen_t size = sizeof info;
  if (!connection || ::getsockopt(connection->get(), IPPROTO_TCP, TCP_INFO, &info, &size) != 0) {
    return std::nullopt;
  }
  return std::chrono::microseconds{info.tcpi_rtt};
}

}  // namespace raftperf::observe
