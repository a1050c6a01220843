// SPDX-License-Identifier: Apache-2.0
#include "host/tcp_sockets.h"

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <string>
#include <string_view>

#include "base/files.h"

namespace raftperf::cluster {
namespace {

constexpr unsigned kTimeWait = 6;
constexpr unsigned kListen = 10;
constexpr std::size_t kReplyBytes = 64U << 10U;

/// The part of the kernel's `tcp_info` that the C library's definition ends before.
struct TcpCounters {
  std::uint64_t bytes_acked;
  std::uint64_t bytes_received;
  std::uint32_t segments_out;
  std::uint32_t segments_in;
};
constexpr std::size_t kTcpCountersAt = 120;

/// What is missing of it is zero.
template <typename T>
T load(std::string_view bytes) {
  T value{};
  bytes.copy(reinterpret_cast<char*>(&value), sizeof value);
  return value;
}

/// What follows an item of netlink, which pads each to four bytes.
std::string_view after(std::string_view bytes, std::size_t length) {
  return bytes.substr(std::min(bytes.size(), (length + 3) / 4 * 4));
}

TcpSocket socket_of(std::string_view body) {
  const auto message = load<inet_diag_msg>(body);
  TcpSocket socket{.inode = message.idiag_inode,
                   .port = ntohs(message.id.idiag_sport),
                   .listens = message.idiag_state == kListen};
  for (std::string_view rest = after(body, sizeof message); rest.size() >= sizeof(nlattr);) {
    const auto attribute = load<nlattr>(rest);
    if (attribute.nla_type == INET_DIAG_INFO) {
      const auto counters = load<TcpCounters>(
          after(rest.substr(0, attribute.nla_len), sizeof attribute + kTcpCountersAt));
      socket.bytes = counters.bytes_acked + counters.bytes_received;
      socket.segments = std::uint64_t{counters.segments_out} + counters.segments_in;
    }
    rest = after(rest, std::max<std::size_t>(attribute.nla_len, sizeof attribute));
  }
  return socket;
}

bool add_sockets(std::uint8_t family, std::vector<TcpSocket>& sockets) {
  const FileDescriptor link(::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG));
  struct {
    nlmsghdr header;
    inet_diag_req_v2 body;
  } request{};
  request.header.nlmsg_len = sizeof request;
  request.header.nlmsg_type = SOCK_DIAG_BY_FAMILY;
  request.header.nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
  request.body.sdiag_family = family;
  request.body.sdiag_protocol = IPPROTO_TCP;
  request.body.idiag_ext = 1U << (INET_DIAG_INFO - 1U);
  request.body.idiag_states = ~(1U << kTimeWait);
  if (!link.valid() || ::send(link.get(), &request, sizeof request, 0) < 0) {
    return false;
  }
  std::string buffer(kReplyBytes, '\0');
  while (true) {
    // The kernel produces each part of the dump within the call that asks for it.
    const ssize_t got = ::recv(link.get(), buffer.data(), buffer.size(), MSG_DONTWAIT);
    if (got <= 0) {
      return false;
    }
    for (std::string_view rest(buffer.data(), static_cast<std::size_t>(got)); !rest.empty();) {
      const auto header = load<nlmsghdr>(rest);
      const std::string_view body = after(rest.substr(0, header.nlmsg_len), sizeof header);
      if (header.nlmsg_type != SOCK_DIAG_BY_FAMILY || body.empty()) {
        return header.nlmsg_type == NLMSG_DONE && load<int>(body) == 0;
      }
      sockets.push_back(socket_of(body));
      rest = after(rest, header.nlmsg_len);
    }
  }
}

}  // namespace

std::optional<std::vector<TcpSocket>> tcp_sockets() {
  std::vector<TcpSocket> sockets;
  if (!add_sockets(AF_INET, sockets)) {
    return std::nullopt;
  }
  (void)add_sockets(AF_INET6, sockets);  // A kernel may have no IPv6.
  return sockets;
}

}  // namespace raftperf::cluster
