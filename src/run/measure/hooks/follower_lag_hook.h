// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "measure/hooks/hook.h"
#include "observe/follower_lag.h"

namespace raftperf::run {

/// Samples how far the followers trail the leader.
class FollowerLagHook final : public Hook {
 public:
  explicit FollowerLagHook(const SessionContext& context) : context_(context) {}

  void window_started() override { is_in_window_ = true; }
  void window_ended() override { is_in_window_ = false; }

  void sampled() override {
    if (is_in_window_ && context_.monitor) {
      lag_.add(context_.monitor->nodes());
    }
  }

  [[nodiscard]] std::vector<record::FollowerLagRecord> lags() const { return lag_.lags(); }

 private:
  const SessionContext& context_;
  observe::FollowerLag lag_;
  bool is_in_window_ = false;
};

}  // namespace raftperf::run
