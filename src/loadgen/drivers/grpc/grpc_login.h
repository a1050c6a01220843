// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>

#include "drivers/grpc/credentials.h"
#include "drivers/grpc/grpc_message.h"

namespace raftperf::drivers {

/// The login call that a profile describes, for one user.
class GrpcLogin {
 public:
  /// Nothing if there is no user.
  static Result<std::optional<GrpcLogin>> create(const Credentials& credentials,
                                                 const GrpcProfile& profile);

  std::span<const std::byte> request() noexcept { return message_.fill({}); }
  /// The token in the reply to `request`; empty if the server needs none.
  [[nodiscard]] Result<std::string> token(const GrpcReply& reply) const;
  /// Whether an operation was refused, and not applied, because its token is no longer valid.
  [[nodiscard]] bool has_expired(const GrpcReply& reply) const noexcept;

 private:
  std::string user_;
  GrpcProfile profile_;
  MessageTemplate message_;
};

}  // namespace raftperf::drivers
