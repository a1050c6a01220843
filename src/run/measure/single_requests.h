// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>

#include "drivers/driver.h"
#include "engine/clock.h"
#include "engine/signals.h"

namespace raftperf::run {

/// A driver outside a run, for one blocking request at a time. One thread.
class SingleRequests final : private load::SinkTap {
 public:
  /// `signals` end any wait, and must outlive this object.
  SingleRequests(drivers::DriverConfig config, const Signals& signals);

  Result<void> connect(const drivers::DriverFactory& factory);
  /// Sets the operation's id. Reason `kTimeout` if no response comes; `kNotLeader` if it is not
  /// sent.
  load::Completion send(load::Operation operation, load::Duration timeout);
  /// The number of connections once it has not changed for `quiet`.
  std::uint32_t settled_connections(load::Duration quiet);

  /// The server's explanation of a failure; empty if it gave none.
  [[nodiscard]] std::string refusal() const {
    return sink_.refusal().lasts ? sink_.refusal().words : "";
  }
  [[nodiscard]] std::string trouble() const { return driver_->transport().trouble; }

 private:
  void completed(const load::Completion& completion, const load::Arrival& arrival) override;
  void link(std::uint32_t node, Link state) override { down_[node] = state == Link::kDown; }
  void poll();

  drivers::DriverConfig config_;
  const Signals& signals_;
  MonotonicClock clock_;
  load::Worker worker_;  ///< Only because a sink needs one.
  load::CompletionSink sink_;
  std::vector<bool> down_;
  std::uint64_t generation_ = 0;
  std::optional<load::Completion> completion_;
  drivers::DriverPtr driver_;
};

}  // namespace raftperf::run
