// SPDX-License-Identifier: Apache-2.0
#include "fault/ping.h"

#include <algorithm>
#include <array>
#include <optional>
#include <vector>

#include "host/poll_until.h"
#include "net/socket.h"

namespace raftperf::fault {
namespace {

using Clock = std::chrono::steady_clock;

constexpr std::chrono::seconds kPingTimeout{3};

struct Socket {
  FileDescriptor descriptor;
  net::SocketAddress address;
};

Result<Socket> open_socket(const PingEnd& end) {
  Socket opened;
  TRY(end.network.run([&]() -> Result<void> {
    TRY_ASSIGN(const auto addresses, net::resolve({.host = end.address, .port = 0}));
    opened.address = addresses.front();
    opened.descriptor.reset(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
    const int fd = opened.descriptor.get();
    if (fd < 0) {
      return system_error(end.address);
    }
    auto* address = reinterpret_cast<sockaddr*>(&opened.address.storage);
    net::stamp_arrivals(fd);
    return ::bind(fd, address, opened.address.length) == 0 &&
                   ::getsockname(fd, address, &opened.address.length) == 0
               ? Result<void>()
               : system_error(end.address);
  }));
  return opened;
}

/// Until the kernel's receive timestamp, which leaves out this thread's wait for a core.
std::optional<std::chrono::nanoseconds> one_way(const Socket& from, const Socket& to, int number) {
  const auto wall = [] { return std::chrono::system_clock::now().time_since_epoch(); };
  const auto deadline = Clock::now() + kPingTimeout;
  const auto sent = wall();
  (void)::sendto(from.descriptor.get(), &number, sizeof number, 0,
                 reinterpret_cast<const sockaddr*>(&to.address.storage), to.address.length);
  std::array<pollfd, 1> waiting{{{to.descriptor.get(), POLLIN, 0}}};
  while (cluster::poll_until(waiting, deadline) != 0) {
    int arrived = -1;
    const net::Received got = net::receive(to.descriptor.get(), &arrived, sizeof arrived);
    if (arrived == number) {
      return (got.stamp.count() == 0 ? wall() : got.stamp) - sent;
    }
  }
  return std::nullopt;
}

}  // namespace

Result<std::chrono::nanoseconds> ping(const PingEnd& from, const PingEnd& to, int count) {
  TRY_ASSIGN(const Socket near, open_socket(from));
  TRY_ASSIGN(const Socket far, open_socket(to));
  std::vector<std::chrono::nanoseconds> times;
  for (int i = 0; i < count; ++i) {
    const auto there = one_way(near, far, i);
    const auto back = there ? one_way(far, near, i) : std::nullopt;
    if (!there || !back) {
      break;
    }
    times.push_back(*there + *back);
  }
  if (times.empty()) {
    return Error::unavailable("no response from " + to.address + " in the emulated network");
  }
  std::ranges::sort(times);
  return times[times.size() / 2];
}

}  // namespace raftperf::fault
