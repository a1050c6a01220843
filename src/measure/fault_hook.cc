// SPDX-License-Identifier: Apache-2.0
#include "measure/fault_hook.h"

#include "measure/measured_cluster.h"

namespace raftperf::run {
namespace {

class FaultHook final : public SessionHook {
 public:
  explicit FaultHook(SessionState& state) : state_(state) {}

  Result<void> before_load() override {
    if (state_.plan.fault && state_.monitor) {
      // Whoever started nodes that run already may use them after the run.
      injector_.emplace(*state_.plan.fault, *state_.nodes,
                        state_.plan.starts_nodes ? FaultInjector::Afterwards::kNothing
                                                 : FaultInjector::Afterwards::kAllNodes,
                        *state_.monitor, state_.events);
    }
    return {};
  }

  void window_started() override {
    if (injector_) {
      injector_->window_started();
    }
  }

  void after_load(const RunResult& /*result*/, load::Surroundings& surroundings) override {
    if (injector_) {
      const FaultInjector::Outcome fault = injector_->settle();
      surroundings.fault_planned = fault.happened;
      fault_missed_ = !fault.happened;
      if (fault.happened) {
        surroundings.leader_changes_unplanned = fault.leader_changes_before - state_.changes_before;
      } else {
        state_.events.record(cluster::EventCode::kNote, std::nullopt,
                             "the planned fault did not happen: " + fault.problem);
      }
    }
  }

  void judge(const RunResult& /*result*/, load::RigJudgement& rig,
             load::LoadJudgement& /*sustained*/) override {
    if (fault_missed_) {
      rig.status = load::RigStatus::kInvalid;
      rig.reasons.push_back({"fault_missed", 1, 0, "", "the record's events say why"});
    }
  }

 private:
  SessionState& state_;
  std::optional<FaultInjector> injector_;
  bool fault_missed_ = false;
};

}  // namespace

std::unique_ptr<SessionHook> make_fault_hook(SessionState& state) {
  return state.plan.fault ? std::make_unique<FaultHook>(state) : nullptr;
}

}  // namespace raftperf::run
