// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/check_perf_hook.h"

#include "check/check_perf.h"

namespace raftperf::run {
namespace {

class CheckPerfHook final : public SessionHook {
 public:
  explicit CheckPerfHook(SessionState& state) : state_(state) {}

  void after_load(const RunResult& result, load::Surroundings& surroundings) override {
    state_.record.check_perf = judge_check_perf(state_.plan.check_perf, result.summary);
    if (!state_.record.check_perf->passed) {
      surroundings.observed.push_back({"check_perf_failed", 1});
    }
  }

 private:
  SessionState& state_;
};

}  // namespace

std::unique_ptr<SessionHook> make_check_perf_hook(SessionState& state) {
  return state.plan.check_perf.empty() ? nullptr : std::make_unique<CheckPerfHook>(state);
}

}  // namespace raftperf::run
