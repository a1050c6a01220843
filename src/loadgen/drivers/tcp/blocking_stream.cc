// SPDX-License-Identifier: Apache-2.0
#include "drivers/tcp/blocking_stream.h"

#include <poll.h>

#include <algorithm>
#include <array>
#include <cerrno>

namespace raftperf::drivers {
namespace {

std::chrono::milliseconds time_until(BlockingStream::Deadline deadline) {
  return std::max(std::chrono::milliseconds{0}, std::chrono::ceil<std::chrono::milliseconds>(
                                                    deadline - std::chrono::steady_clock::now()));
}

}  // namespace

Result<void> BlockingStream::open(const net::Endpoint& endpoint, const TlsClient* tls,
                                  Deadline deadline) {
  address_ = net::to_string(endpoint);
  // connect_to rounds down, and a timeout must not be reported before the deadline.
  TRY_ASSIGN(socket_,
             net::connect_to(endpoint, time_until(deadline) + std::chrono::milliseconds{1}));
  if (tls == nullptr) {
    return {};
  }
  tls_ = tls->start(socket_.get(), endpoint);
  while (true) {
    const TlsStream::Handshake state = tls_->shake_hands();
    if (state != TlsStream::Handshake::kGoesOn) {
      return state == TlsStream::Handshake::kDone ? Result<void>() : closed();
    }
    TRY(wait(POLLIN, deadline));
  }
}

Result<void> BlockingStream::send(std::span<const std::byte> bytes, Deadline deadline) {
  while (!bytes.empty()) {
    const ssize_t sent = tls_ ? tls_->send(bytes.data(), bytes.size())
                              : ::send(socket_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (sent > 0) {
      bytes = bytes.subspan(static_cast<std::size_t>(sent));
    } else if (sent < 0 && (errno == EAGAIN || errno == EINTR)) {
      TRY(wait(POLLOUT, deadline));
    } else {
      std::array<std::byte, 1> ignored{};
      TRY(receive(ignored, deadline));  // A TLS alert may give the reason.
      return closed();
    }
  }
  return {};
}

Result<std::size_t> BlockingStream::receive(std::span<std::byte> buffer, Deadline deadline) {
  while (true) {
    TRY_ASSIGN(const std::size_t size, receive_available(buffer));
    if (size > 0) {
      return size;
    }
    TRY(wait(POLLIN, deadline));
  }
}

Result<std::size_t> BlockingStream::receive_available(std::span<std::byte> buffer) {
  const net::Received got = tls_ ? tls_->receive(buffer.data(), buffer.size())
                                 : net::receive(socket_.get(), buffer.data(), buffer.size());
  if (got.size == 0 || (got.size < 0 && errno != EAGAIN)) {
    return closed();
  }
  last_stamp_ = got.stamp;
  return static_cast<std::size_t>(std::max<ssize_t>(got.size, 0));
}

void BlockingStream::await_input(std::chrono::milliseconds timeout) const {
  pollfd waiting{.fd = socket_.get(), .events = POLLIN, .revents = 0};
  (void)::poll(&waiting, 1, static_cast<int>(timeout.count()));
}

void BlockingStream::shut_down() const noexcept { (void)::shutdown(socket_.get(), SHUT_RDWR); }

Result<void> BlockingStream::wait(short events, Deadline deadline) const {
  pollfd waiting{.fd = socket_.get(), .events = events, .revents = 0};
  if (::poll(&waiting, 1, static_cast<int>(time_until(deadline).count())) == 0) {
    return Error::unavailable(address_ + ": no response in time");
  }
  return {};
}

Error BlockingStream::closed() {
  const std::string problem =
      tls_ && !tls_->problem().empty() ? tls_->problem() : "the server closed the connection";
  const auto says = [&](const char* part) { return problem.find(part) != std::string::npos; };
  const char* fix =
      says("alert") && (says("certificate") || says("unknown ca"))
          ? "; pass a client certificate that the server trusts with --cert and --key"
      : says("mismatch") ? "; pass the name in the certificate with --set tls_server_name=NAME"
      : says("is not accepted") ? "; pass its CA certificate with --cacert"
      : says("wrong version")   ? "; the server does not use TLS: use http:// and omit --cacert"
                                : "";
  tls_failed_ = *fix != '\0';
  return Error::unavailable("{}: {}{}", address_, problem, fix);
}

bool speaks_tls(const net::Endpoint& endpoint, BlockingStream::Deadline deadline) {
  std::map<std::string, std::string> settings{{"tls_ca", "system"}};
  const auto tls = TlsClient::take(settings, "h2");
  if (!tls) {
    return false;
  }
  BlockingStream stream;
  const auto opened = stream.open(endpoint, tls->get(), deadline);
  return opened || opened.error().find("certificate") != std::string::npos;
}

}  // namespace raftperf::drivers
