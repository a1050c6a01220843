// SPDX-License-Identifier: Apache-2.0
#include "tests/conformance/kernel_timestamps.h"

#include <linux/net_tstamp.h>
#include <poll.h>

#include <array>
#include <thread>

#include "net/socket.h"

namespace raftperf::drivers::conformance {

KernelTimestamps::KernelTimestamps() {
  constexpr std::chrono::seconds kWait{10};
  const FileDescriptor listener = *net::listen_on("127.0.0.1", 0);
  const FileDescriptor sender =
      *net::connect_to({.host = "127.0.0.1", .port = net::bound_port(listener.get())}, kWait);
  pollfd pending{.fd = listener.get(), .events = POLLIN, .revents = 0};
  CHECK_EQ(::poll(&pending, 1, -1), 1);
  receiver_.reset(::accept4(listener.get(), nullptr, nullptr, SOCK_CLOEXEC));
  CHECK(receiver_.valid());
  const int flags = SOF_TIMESTAMPING_RX_SOFTWARE | SOF_TIMESTAMPING_SOFTWARE;
  if (::setsockopt(receiver_.get(), SOL_SOCKET, SO_TIMESTAMPING, &flags, sizeof flags) != 0) {
    return;
  }
  const auto deadline = std::chrono::steady_clock::now() + kWait;
  while (!available_ && std::chrono::steady_clock::now() < deadline) {
    char byte = 0;
    iovec data{.iov_base = &byte, .iov_len = 1};
    alignas(cmsghdr) std::array<char, 256> control{};
    msghdr message{.msg_iov = &data,
                   .msg_iovlen = 1,
                   .msg_control = control.data(),
                   .msg_controllen = control.size()};
    CHECK(::send(sender.get(), &byte, 1, MSG_NOSIGNAL) == 1);
    CHECK(::recvmsg(receiver_.get(), &message, 0) == 1);
    available_ = message.msg_controllen > 0;
    std::this_thread::yield();
  }
}

}  // namespace raftperf::drivers::conformance
