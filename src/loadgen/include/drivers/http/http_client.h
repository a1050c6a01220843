// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "drivers/status_source.h"
#include "net/socket.h"

namespace httplib {
class ClientImpl;
struct Request;
}  // namespace httplib

namespace raftperf::drivers {

/// Blocking HTTP requests to one node for control traffic, with the source's TLS settings and
/// headers. One thread.
class HttpClient {
 public:
  struct Reply {
    int status = 0;
    std::string body;
  };

  HttpClient(const net::Endpoint& endpoint, const cluster::StatusSource& source);
  ~HttpClient();

  /// `body` is JSON or empty. `timeout` applies to connecting and to each wait.
  Result<Reply> request(const char* method, const std::string& path, const std::string& body,
                        std::chrono::milliseconds timeout);
  /// Passes the body to `receive` as it arrives, until that returns false. Returns the status.
  Result<int> get(const std::string& path, std::chrono::milliseconds timeout,
                  const std::function<bool(std::string_view)>& receive);
  /// Closes the connection; the next request opens another.
  void disconnect();
  /// Whether the last request failed in the TLS handshake.
  [[nodiscard]] bool tls_failed() const noexcept { return tls_failed_; }

 private:
  Result<Reply> send(const httplib::Request& message, std::chrono::milliseconds timeout);

  std::string address_;
  std::unique_ptr<httplib::ClientImpl> client_;
  bool tls_failed_ = false;
};

}  // namespace raftperf::drivers
