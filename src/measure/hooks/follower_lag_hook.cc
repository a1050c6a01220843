// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/follower_lag_hook.h"

#include "observe/follower_lag.h"

namespace raftperf::run {
namespace {

class FollowerLagHook final : public SessionHook {
 public:
  explicit FollowerLagHook(SessionState& state) : state_(state) {}

  void window_started() override { is_in_window_ = true; }
  void window_ended() override { is_in_window_ = false; }

  void sampled() override {
    if (is_in_window_ && state_.monitor) {
      lag_.add(state_.monitor->nodes());
    }
  }

  void describe(const RunResult& /*result*/) override {
    state_.record.cluster.follower_lag = lag_.lags();
  }

 private:
  SessionState& state_;
  observe::FollowerLag lag_;
  bool is_in_window_ = false;
};

}  // namespace

std::unique_ptr<SessionHook> make_follower_lag_hook(SessionState& state) {
  return state.takes_turns || state.plan.status_protocol.via_proxy
             ? nullptr
             : std::make_unique<FollowerLagHook>(state);
}

}  // namespace raftperf::run
