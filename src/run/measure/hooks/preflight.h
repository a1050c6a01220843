// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "drivers/protocol.h"
#include "measure/session_context.h"
#include "measure/single_requests.h"

namespace raftperf::run {

/// Sends single requests to find out whether the cluster serves the workload.
class Preflight {
 public:
  explicit Preflight(const SessionContext& context)
      : context_(context), protocol_(drivers::protocol_named(context.plan.protocol)) {}

  /// Waits for one write, and one read if the run reads, to succeed. An error starts with the
  /// server's reply.
  Result<void> before_load();

  /// One more write. REQUIRES: `before_load` has succeeded.
  Result<void> write() { return insist(config_.operation); }

  /// One write after the load, with less patience. The error is only the server's reply.
  Result<void> after_load();
  void disconnect() { requests_.reset(); }
  /// The node that received the last request.
  [[nodiscard]] std::uint32_t node() const { return operation_.node; }
  /// Whether a write of unknown outcome may still be applied.
  [[nodiscard]] bool has_unknown_write() const { return has_unknown_write_; }
  /// Whether the leader did not say what is wrong, so that its log may explain the error.
  [[nodiscard]] bool log_may_explain() const { return log_may_explain_; }

 private:
  struct Failure {
    std::string reply;
    std::string_view fix;
    bool is_refusal = false;  ///< Waiting is unlikely to help.
    bool is_certain = false;  ///< The server itself blames the request.
    bool log_may_explain = false;
  };

  void prepare();
  Result<void> insist(OperationKind kind);
  std::optional<Failure> attempt(load::Duration timeout);

  /// Finds mistakes in a system definition's read request.
  [[nodiscard]] std::optional<Failure> check_read(const load::Completion& done) const;
  [[nodiscard]] Failure explain(const load::Completion& done) const;
  [[nodiscard]] std::string_view fix_for(const std::string& words,
                                         const load::Completion& done) const;

  /// False for new nodes whose first election cannot be observed, and after earlier load or faults.
  [[nodiscard]] bool is_settled() const;

  const SessionContext& context_;
  const drivers::Protocol& protocol_;
  drivers::DriverConfig config_;
  load::Operation operation_;
  std::optional<SingleRequests> requests_;
  bool has_unknown_write_ = false;
  bool log_may_explain_ = false;
  bool is_final_ = false;  ///< The load is over.
};

}  // namespace raftperf::run
