// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "drivers/grpc/credentials.h"
#include "drivers/grpc/grpc_client.h"

namespace raftperf::drivers {

/// Calls methods of etcd's rpc.proto on one member; logs in, and again when its token expires.
/// Blocks. One thread.
class EtcdClient {
 public:
  using Timeout = std::chrono::milliseconds;

  EtcdClient(const net::Endpoint& endpoint, std::shared_ptr<const TlsClient> tls,
             Credentials credentials);

  /// `method` is "KV/Range" or the like. An error that the server reports starts with its words.
  Result<std::string> call(std::string_view method, std::string_view request, Timeout timeout);
  /// Does nothing without a user.
  Result<void> log_in(Timeout timeout);

  /// The token of the last login; empty if none is needed.
  [[nodiscard]] const std::string& token() const noexcept { return token_; }
  /// Whether the last error was about TLS settings, credentials or permissions.
  [[nodiscard]] bool denied() const noexcept { return denied_ || client_.tls_failed(); }

 private:
  Result<GrpcClient::Reply> send(std::string_view method, std::string_view request,
                                 Timeout timeout);
  Error refusal(std::string_view method, const GrpcClient::Reply& reply);

  std::string address_;
  GrpcClient client_;
  Credentials credentials_;
  std::string token_;
  bool denied_ = false;
};

}  // namespace raftperf::drivers
