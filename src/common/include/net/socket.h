// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <sys/socket.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/files.h"
#include "base/result.h"

namespace raftperf::net {

/// Where a node listens: a host name or a literal address, and a port.
struct Endpoint {
  std::string host;  ///< Without the brackets of an IPv6 literal.
  std::uint16_t port = 0;

  friend bool operator==(const Endpoint&, const Endpoint&) = default;
};

/// Reads `host:port`, `1.2.3.4:port` or `[::1]:port`. A bare IPv6 literal without
/// brackets is refused, since its port could not be told apart.
Result<Endpoint> parse_endpoint(std::string_view text);

/// The same for an address to listen on, where port 0 means "pick a free one".
Result<Endpoint> parse_listen_endpoint(std::string_view text);

/// Reads a comma-separated list of endpoints; at least one.
Result<std::vector<Endpoint>> parse_endpoints(std::string_view text);

/// `host:port`, with brackets where the host is an IPv6 literal.
std::string to_string(const Endpoint& endpoint);
/// The list that `parse_endpoints` reads.
std::string to_string(const std::vector<Endpoint>& endpoints);

/// One resolved socket address, ready for `connect` or `bind`.
struct SocketAddress {
  sockaddr_storage storage{};
  socklen_t length = 0;
};

/// Every address of the endpoint's host, in the resolver's order. Blocks on DNS.
Result<std::vector<SocketAddress>> resolve(const Endpoint& endpoint);

/// The address as a literal; with an empty host where it is none of IPv4 or IPv6.
Endpoint literal(const SocketAddress& address);

/// Starts a non-blocking TCP connection with TCP_NODELAY set. The descriptor is
/// connected, or becomes writable once it is decided (`connect_error`).
Result<FileDescriptor> start_connect(const SocketAddress& address);

/// What became of a started connection: 0 if connected, else an errno value.
int connect_error(int fd) noexcept;

/// Connects to the first address of the endpoint that answers, within `timeout`
/// for all of them together. The descriptor is non-blocking and has TCP_NODELAY set.
Result<FileDescriptor> connect_to(const Endpoint& endpoint, std::chrono::milliseconds timeout);

/// Listens on the endpoint; port 0 picks a free one. The descriptor is
/// non-blocking. A taken port is an error that names it.
Result<FileDescriptor> listen_on(const std::string& host, std::uint16_t port);

/// Refuses a name that leads nowhere, and two that lead to one address. Blocks on DNS.
Result<void> check_distinct(const std::vector<Endpoint>& endpoints);

/// Whether the endpoint's host is an address of this machine. False where it cannot be
/// resolved.
bool is_this_machine(const Endpoint& endpoint);

/// The port a listening descriptor is bound to.
std::uint16_t bound_port(int fd) noexcept;

/// Lets this process, and what it starts, open as many descriptors as the system permits at
/// all: the usual 1,024 are fewer than the connections of a run over HTTP/1.1.
void raise_descriptor_limit() noexcept;

/// Asks the kernel to stamp what comes in on the socket. Where it cannot, `receive` has no stamps.
void stamp_arrivals(int fd) noexcept;

struct Received {
  ssize_t size = 0;  ///< As recv has it: 0 at the end of the stream, -1 with errno.
  /// When the last of these bytes came in, by the wall clock, since its epoch; 0 if the kernel does
  /// not say. For TCP it is the last segment's: earlier bytes may have been there before.
  std::chrono::nanoseconds stamp{0};
};

/// What is there, with one system call that does not block. `flags` are further ones of recv.
Received receive(int fd, void* buffer, std::size_t size, int flags = 0) noexcept;

/// Sets TCP_NODELAY. Small frames would otherwise wait up to 40 ms for a delayed ACK.
void set_no_delay(int fd) noexcept;

}  // namespace raftperf::net
