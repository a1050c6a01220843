// SPDX-License-Identifier: Apache-2.0
#include "net/socket.h"

#include <fmt/format.h>
#include <linux/errqueue.h>
#include <linux/net_tstamp.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/resource.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <map>
#include <memory>

#include "base/units.h"

namespace raftperf::net {
namespace {

constexpr std::size_t kHostLengthMax = 253;  // RFC 1035, section 2.3.4, without the final dot

Error malformed(std::string_view text, std::string_view why) {
  return Error::invalid("endpoint '{}': {}", text, why)
      .advise("example: 127.0.0.1:8300 or [::1]:8300");
}

/// "http://a:1/x,b:2" -> "a:1,b:2": other tools want URLs.
std::string without_urls(std::string_view list) {
  std::string bare;
  while (true) {
    const std::size_t comma = list.find(',');
    std::string_view one = list.substr(0, comma);
    const std::size_t scheme = one.find("://");
    one.remove_prefix(scheme == std::string_view::npos ? 0 : scheme + 3);
    bare += one.substr(0, one.find('/'));
    if (comma == std::string_view::npos) {
      return bare;
    }
    bare += ',';
    list.remove_prefix(comma + 1);
  }
}

Error is_url(std::string_view text, std::string_view meant) {
  return Error::invalid(
             "'{}' is a URL, and only host and port are needed{}", text,
             text.find("https://") == std::string_view::npos ? "" : "; this protocol has no TLS")
      .advise("example: {}", meant);
}

Result<Endpoint> parse_with_port_from(std::uint32_t port_min, std::string_view text) {
  if (const std::string bare = without_urls(text); bare != text) {
    const auto meant = parse_with_port_from(port_min, bare);
    return meant ? is_url(text, bare) : meant.failure();
  }
  const std::size_t colon = text.rfind(':');
  if (colon == std::string_view::npos || text.ends_with(']')) {
    return malformed(text, "no port");
  }
  std::string_view host = text.substr(0, colon);
  const std::string_view port_text = text.substr(colon + 1);
  if (!host.empty() && host.front() == '[') {
    if (host.size() < 3 || host.back() != ']') {
      return malformed(text, "brackets do not match");
    }
    host = host.substr(1, host.size() - 2);
  } else if (host.find(':') != std::string_view::npos) {
    return malformed(text, "an IPv6 address needs brackets");
  }
  if (host.empty()) {
    return malformed(text, "no host");
  }
  if (host.size() > kHostLengthMax || host.find_first_of(" \t\r\n[]/") != std::string_view::npos) {
    return malformed(text, "not a host name");
  }
  const auto port = parse_digits<std::uint16_t>(port_text);
  if (!port || *port < port_min) {
    return malformed(text, fmt::format("the port is a number from {} to 65535", port_min));
  }
  return Endpoint{.host = std::string(host), .port = *port};
}

}  // namespace

Result<Endpoint> parse_endpoint(std::string_view text) { return parse_with_port_from(1, text); }

Result<Endpoint> parse_listen_endpoint(std::string_view text) {
  return parse_with_port_from(0, text);
}

Result<std::vector<Endpoint>> parse_endpoints(std::string_view text) {
  if (const std::string bare = without_urls(text); bare != text && parse_endpoints(bare)) {
    return is_url(text, bare);
  }
  std::vector<Endpoint> endpoints;
  while (true) {
    const std::size_t comma = text.find(',');
    TRY_ASSIGN(Endpoint endpoint, parse_endpoint(text.substr(0, comma)));
    endpoints.push_back(std::move(endpoint));
    if (comma == std::string_view::npos) {
      return endpoints;
    }
    text.remove_prefix(comma + 1);
  }
}

std::string to_string(const Endpoint& endpoint) {
  const bool literal_v6 = endpoint.host.find(':') != std::string::npos;
  return literal_v6 ? fmt::format("[{}]:{}", endpoint.host, endpoint.port)
                    : fmt::format("{}:{}", endpoint.host, endpoint.port);
}

std::string to_string(const std::vector<Endpoint>& endpoints) {
  std::string list;
  for (const Endpoint& endpoint : endpoints) {
    list += (list.empty() ? "" : ",") + to_string(endpoint);
  }
  return list;
}

namespace {

using AddressList = std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)>;

Result<AddressList> look_up(const std::string& host, std::uint16_t port, int flags) {
  addrinfo hints{};
  hints.ai_family = AF_UNSPEC;
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = flags | AI_NUMERICSERV;
  addrinfo* found = nullptr;
  const int code = ::getaddrinfo(host.c_str(), std::to_string(port).c_str(), &hints, &found);
  if (code != 0) {
    const char* why = code == EAI_SYSTEM ? std::strerror(errno) : ::gai_strerror(code);
    return Error::not_found("{}: {}", host, why);
  }
  return AddressList(found, &::freeaddrinfo);
}

}  // namespace

void set_no_delay(int fd) noexcept {
  const int on = 1;
  (void)::setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
}

void raise_descriptor_limit() noexcept {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) == 0) {
    limit.rlim_cur = limit.rlim_max;
    (void)::setrlimit(RLIMIT_NOFILE, &limit);
  }
}

Result<std::vector<SocketAddress>> resolve(const Endpoint& endpoint) {
  TRY_ASSIGN(const AddressList list, look_up(endpoint.host, endpoint.port, 0));
  std::vector<SocketAddress> addresses;
  for (const addrinfo* entry = list.get(); entry != nullptr; entry = entry->ai_next) {
    SocketAddress address;
    std::memcpy(&address.storage, entry->ai_addr, entry->ai_addrlen);
    address.length = entry->ai_addrlen;
    addresses.push_back(address);
  }
  return addresses;
}

Endpoint literal(const SocketAddress& address) {
  std::array<char, NI_MAXHOST> host{};
  std::array<char, NI_MAXSERV> port{};
  const auto* generic = reinterpret_cast<const sockaddr*>(&address.storage);
  if (::getnameinfo(generic, address.length, host.data(), host.size(), port.data(), port.size(),
                    NI_NUMERICHOST | NI_NUMERICSERV) != 0) {
    return {};
  }
  return {.host = host.data(), .port = static_cast<std::uint16_t>(std::stoi(port.data()))};
}

Result<FileDescriptor> start_connect(const SocketAddress& address) {
  FileDescriptor fd(
      ::socket(address.storage.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (!fd.valid()) {
    return Error::io("socket: {}{}", std::strerror(errno),
                     errno == EMFILE ? "; see ulimit -n" : "");
  }
  set_no_delay(fd.get());
  const auto* generic = reinterpret_cast<const sockaddr*>(&address.storage);
  if (::connect(fd.get(), generic, address.length) != 0 && errno != EINPROGRESS) {
    return system_error("connect");
  }
  return fd;
}

int connect_error(int fd) noexcept {
  int code = 0;
  socklen_t length = sizeof code;
  if (::getsockopt(fd, SOL_SOCKET, SO_ERROR, &code, &length) != 0) {
    return errno;
  }
  return code;
}

Result<FileDescriptor> connect_to(const Endpoint& endpoint, std::chrono::milliseconds timeout) {
  TRY_ASSIGN(const auto addresses, resolve(endpoint));
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  std::string last_error = "no address";
  for (const SocketAddress& address : addresses) {
    auto fd = start_connect(address);
    if (!fd) {
      last_error = fd.error();
      continue;
    }
    const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(
        deadline - std::chrono::steady_clock::now());
    pollfd waiting{.fd = fd->get(), .events = POLLOUT, .revents = 0};
    const int ready = ::poll(&waiting, 1, static_cast<int>(std::max<long>(0, left.count())));
    if (ready <= 0) {
      last_error = fmt::format("no response within {} ms", timeout.count());
      continue;
    }
    if (const int code = connect_error(fd->get()); code != 0) {
      last_error = std::strerror(code);
      continue;
    }
    return fd;
  }
  return Error::unavailable("{}: {}", to_string(endpoint), last_error);
}

Result<FileDescriptor> listen_on(const std::string& host, std::uint16_t port) {
  TRY_ASSIGN(const AddressList entry, look_up(host, port, AI_PASSIVE));
  FileDescriptor fd(::socket(entry->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  const int on = 1;
  // Without it a restart within a minute of a stop finds its port in TIME_WAIT. A
  // port that somebody listens on is still refused.
  (void)::setsockopt(fd.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (::bind(fd.get(), entry->ai_addr, entry->ai_addrlen) != 0 || ::listen(fd.get(), 1024) != 0) {
    return system_error(to_string(Endpoint{host, port}));
  }
  return fd;
}

Result<void> check_distinct(const std::vector<Endpoint>& endpoints) {
  std::map<std::string, const Endpoint*> known;  // by address
  for (const Endpoint& endpoint : endpoints) {
    TRY_ASSIGN(const auto addresses, resolve(endpoint));
    for (const SocketAddress& address : addresses) {
      const Endpoint* other =
          known.try_emplace(to_string(literal(address)), &endpoint).first->second;
      if (other != &endpoint) {
        return Error::invalid("'{}' and '{}' are the same address", to_string(*other),
                              to_string(endpoint))
            .advise("name each node once");
      }
    }
  }
  return {};
}

bool is_this_machine(const Endpoint& endpoint) {
  const auto addresses = resolve(endpoint);
  if (!addresses) {
    return false;
  }
  for (SocketAddress address : *addresses) {
    // Only an address of one's own can be bound; port 0 is always free.
    if (address.storage.ss_family == AF_INET6) {
      reinterpret_cast<sockaddr_in6*>(&address.storage)->sin6_port = 0;
    } else {
      reinterpret_cast<sockaddr_in*>(&address.storage)->sin_port = 0;
    }
    const FileDescriptor fd(::socket(address.storage.ss_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
    if (::bind(fd.get(), reinterpret_cast<const sockaddr*>(&address.storage), address.length) ==
        0) {
      return true;
    }
  }
  return false;
}

std::uint16_t bound_port(int fd) noexcept {
  SocketAddress address{.storage = {}, .length = sizeof(sockaddr_storage)};
  (void)::getsockname(fd, reinterpret_cast<sockaddr*>(&address.storage), &address.length);
  return literal(address).port;
}

void stamp_arrivals(int fd) noexcept {
  const int flags = SOF_TIMESTAMPING_RX_SOFTWARE | SOF_TIMESTAMPING_SOFTWARE;
  (void)::setsockopt(fd, SOL_SOCKET, SO_TIMESTAMPING, &flags, sizeof flags);
}

Received receive(int fd, void* buffer, std::size_t size, int flags) noexcept {
  iovec place{.iov_base = buffer, .iov_len = size};
  alignas(cmsghdr) std::array<std::byte, CMSG_SPACE(sizeof(scm_timestamping))> control;
  msghdr message{};
  message.msg_iov = &place;
  message.msg_iovlen = 1;
  Received received;
  do {
    message.msg_control = control.data();
    message.msg_controllen = control.size();
    received.size = ::recvmsg(fd, &message, MSG_DONTWAIT | flags);
  } while (received.size < 0 && errno == EINTR);
  const cmsghdr* header = received.size > 0 ? CMSG_FIRSTHDR(&message) : nullptr;
  if (header != nullptr && header->cmsg_level == SOL_SOCKET &&
      header->cmsg_type == SO_TIMESTAMPING) {
    scm_timestamping stamps;
    std::memcpy(&stamps, CMSG_DATA(header), sizeof stamps);
    received.stamp =
        std::chrono::seconds{stamps.ts[0].tv_sec} + std::chrono::nanoseconds{stamps.ts[0].tv_nsec};
  }
  return received;
}

}  // namespace raftperf::net
