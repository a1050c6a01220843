// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

namespace raftperf::cluster {

struct TcpSocket {
  std::uint64_t inode = 0;
  std::uint16_t port = 0;  ///< The local port.
  bool listens = false;
  std::uint64_t bytes = 0;     ///< Payload received, and sent and acknowledged.
  std::uint64_t segments = 0;  ///< Segments in both directions, bare acknowledgements included.
};

/// All open TCP sockets of this network namespace; nothing if the kernel lacks sock_diag.
std::optional<std::vector<TcpSocket>> tcp_sockets();

}  // namespace raftperf::cluster
