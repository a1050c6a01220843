// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <openssl/ssl.h>

#include <chrono>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "net/socket.h"

namespace raftperf::drivers {

/// One connection's TLS over a non-blocking socket that is somebody else's. `send` and `receive`
/// answer as the system calls of these names do, errno included. One thread.
class TlsStream {
 public:
  enum class Handshake : std::uint8_t { kDone, kGoesOn, kFailed };

  /// Does what can be done now.
  Handshake shake_hands() noexcept;
  ssize_t send(const void* data, std::size_t size) noexcept;
  /// The stamp is that of the last receive below TLS, which may have read further answers already.
  net::Received receive(void* data, std::size_t size) noexcept;
  /// What went wrong, in OpenSSL's words or the server's; empty if nothing has.
  [[nodiscard]] const std::string& problem() const noexcept { return problem_; }

 private:
  friend class TlsClient;
  struct Free {
    void operator()(SSL* ssl) const noexcept { SSL_free(ssl); }
  };

  TlsStream(SSL_CTX* context, int fd, const std::string& server);
  /// -1 with errno, for what SSL_read or SSL_write returned; 0 at the end.
  ssize_t failure(int returned) noexcept;
  struct Socket;

  int fd_;
  std::chrono::nanoseconds stamp_{0};  ///< Of what was received last: net::Received.
  std::unique_ptr<SSL, Free> ssl_;
  std::string problem_;
};

/// How a driver's connections are secured. Immutable; its streams must not outlive it.
class TlsClient {
 public:
  /// Takes `tls_ca`, `tls_cert`, `tls_key` and `tls_server_name` out of a driver's settings. Null
  /// if none has a value: no TLS. `tls_ca` is a file of certificates, or `system` for those that
  /// this machine trusts. `protocol` is what will be spoken, as ALPN names it. The error is one
  /// line.
  static Result<std::unique_ptr<TlsClient>> take(std::map<std::string, std::string>& settings,
                                                 std::string_view protocol);

  /// For a socket that is connected to `server`.
  [[nodiscard]] std::unique_ptr<TlsStream> start(int fd, const net::Endpoint& server) const;

 private:
  struct Free {
    void operator()(SSL_CTX* context) const noexcept { SSL_CTX_free(context); }
  };

  std::unique_ptr<SSL_CTX, Free> context_;
  std::string server_name_;  ///< Empty: the node's host.
};

}  // namespace raftperf::drivers
