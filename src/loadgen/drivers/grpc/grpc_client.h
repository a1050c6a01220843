// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <memory>
#include <string>

#include "drivers/tcp/blocking_stream.h"

namespace raftperf::drivers {

/// Blocking unary gRPC calls to one node, for control traffic. Connects on demand. One thread.
class GrpcClient {
 public:
  struct Reply {
    int status = 0;
    std::string error;  ///< "PERMISSION_DENIED: ..." unless `status` is 0.
    std::string body;
  };

  /// `tls` may be null.
  GrpcClient(net::Endpoint endpoint, std::shared_ptr<const TlsClient> tls);
  ~GrpcClient();

  /// An Error if no reply came. `token` is sent as `authorization` unless it is empty.
  Result<Reply> call(const std::string& path, std::string_view request, const std::string& token,
                     std::chrono::milliseconds timeout);
  /// Whether the last call failed because of the TLS settings.
  [[nodiscard]] bool tls_failed() const noexcept { return tls_failed_; }

 private:
  struct Connection;

  net::Endpoint endpoint_;
  std::shared_ptr<const TlsClient> tls_;
  std::unique_ptr<Connection> connection_;
  bool tls_failed_ = false;
};

}  // namespace raftperf::drivers
