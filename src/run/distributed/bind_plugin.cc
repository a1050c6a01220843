// SPDX-License-Identifier: Apache-2.0
//
// Preloaded into Open MPI's processes, so that they listen on one address. Open MPI always binds to
// all addresses: its `if_include` settings only choose those that it tells its peers.
#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cstdlib>
#include <cstring>

#include "distributed/listen_address.h"

namespace {

bool is_stream(int fd) {
  int type = 0;
  socklen_t size = sizeof type;
  return ::getsockopt(fd, SOL_SOCKET, SO_TYPE, &type, &size) == 0 && type == SOCK_STREAM;
}

int kernel_bind(int fd, const void* address, socklen_t length) {
  return static_cast<int>(::syscall(SYS_bind, fd, address, length));
}

int bind_ipv4(int fd, sockaddr_in address) {
  if (address.sin_addr.s_addr == htonl(INADDR_ANY)) {
    ::inet_pton(AF_INET, raftperf_listen_address(), &address.sin_addr);
  }
  return kernel_bind(fd, &address, sizeof address);
}

/// The clients talk over IPv4, but Open MPI fails without its second socket.
int bind_ipv6(int fd, sockaddr_in6 address) {
  if (IN6_IS_ADDR_UNSPECIFIED(&address.sin6_addr)) {
    const int on = 1;  // Loopback may have no IPv6 address.
    ::setsockopt(fd, IPPROTO_IP, IP_FREEBIND, &on, sizeof on);
    address.sin6_addr = in6addr_loopback;
  }
  return kernel_bind(fd, &address, sizeof address);
}

template <typename Address>
Address copy_of(const sockaddr* address) {
  Address copy{};
  std::memcpy(&copy, address, sizeof copy);
  return copy;
}

}  // namespace

extern "C" const char* raftperf_listen_address() {
  const char* text = std::getenv(raftperf::run::kListenAddressVariable);
  in_addr parsed{};
  return text != nullptr && ::inet_pton(AF_INET, text, &parsed) == 1 ? text : "127.0.0.1";
}

// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name): glibc's names are reserved.
extern "C" int bind(int fd, const sockaddr* address, socklen_t length) noexcept {
  if (length >= sizeof(sockaddr_in) && address->sa_family == AF_INET && is_stream(fd)) {
    return bind_ipv4(fd, copy_of<sockaddr_in>(address));
  }
  if (length >= sizeof(sockaddr_in6) && address->sa_family == AF_INET6 && is_stream(fd)) {
    return bind_ipv6(fd, copy_of<sockaddr_in6>(address));
  }
  return kernel_bind(fd, address, length);
}
