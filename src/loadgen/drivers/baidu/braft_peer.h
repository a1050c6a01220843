// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string_view>

namespace raftperf::drivers {

/// `1.2.3.4:8300` of `1.2.3.4:8300:0:0`, braft's name of a peer.
inline std::string_view address_of_peer(std::string_view peer) noexcept {
  // The colons of an IPv6 address stand in brackets.
  const std::size_t host_end = peer.find(':', peer.starts_with('[') ? peer.find(']') : 0);
  const std::size_t port_end =
      host_end == std::string_view::npos ? host_end : peer.find(':', host_end + 1);
  return peer.substr(0, port_end);
}

}  // namespace raftperf::drivers
