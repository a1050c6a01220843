// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "drivers/driver.h"
#include "drivers/grpc/grpc_message.h"

namespace raftperf::drivers {

/// The operations of a mix as calls of etcd's API, in the form that Kubernetes sends. A list takes
/// a call for each page, and the first key on a lease one more for the grant. One for each driver.
class EtcdRequests {
 public:
  /// Borrows `config`.
  explicit EtcdRequests(const DriverConfig& config)
      : config_(config), lists_(config.in_flight_max) {}

  /// Call it before an operation's first call.
  void begin(const load::Operation& operation) { lists_[operation.id.slot()] = {}; }
  /// Replaces `message` by that of the operation's next call.
  const GrpcMethod& next(const load::Operation& operation, std::string& message);
  /// Whether the operation needs another call after this reply.
  bool continues(const load::Operation& operation, const GrpcReply& reply);
  /// REQUIRES: the reply's status is OK, and the operation does not continue. Its `value` is the
  /// revision of the key, 0 if there is none, or the number of objects that a list returned.
  [[nodiscard]] load::Completion completion(const load::Operation& operation,
                                            const GrpcReply& reply) const;

  /// The revision in the header of any response.
  static std::uint64_t revision_of(const GrpcReply& reply);

 private:
  struct List {
    std::string from;  ///< Empty before the first page.
    std::uint64_t revision = 0;
    std::uint64_t objects = 0;
  };

  void write_list(const load::Operation& operation, std::string& message) const;
  void write_transaction(const load::Operation& operation, const std::string& key,
                         std::string& message);
  [[nodiscard]] const std::string& value_of(const load::Operation& operation);

  const DriverConfig& config_;
  std::vector<List> lists_;    ///< The list in progress in each slot.
  std::vector<bool> granted_;  ///< Whether each lease was granted, by its number.
  std::string value_;
};

}  // namespace raftperf::drivers
