// SPDX-License-Identifier: Apache-2.0
#include "engine/preload.h"

#include <algorithm>

#include "engine/key_pass.h"
#include "load/last_values.h"

namespace raftperf::run {

std::uint64_t keys_to_preload(const RunPlan& plan) noexcept {
  const bool reads_keys = plan.workload.has_keys() && plan.workload.read_percent > 0;
  return reads_keys && !plan.records_history() ? plan.key_count() : 0;
}

RunPlan state_plan(RunPlan plan) {
  // Large enough to load quickly, and small enough for a server's limit on a batch of them.
  constexpr std::uint32_t kValueBytes = 8192;
  const bool sets = plan.workload.kind == OperationKind::kSet;
  plan.workload = {.kind = sets ? OperationKind::kSet : OperationKind::kAppend,
                   .value_size = kValueBytes,
                   .key_first = 2 * load::KeySpace::kKeysMax,
                   .salt = plan.workload.salt,
                   .keys = (plan.state_bytes + kValueBytes - 1) / kValueBytes};
  plan.check = HistoryCheck::kOff;
  return plan;
}

Result<std::uint64_t> preload(RunPlan& plan, const drivers::DriverFactory& factory,
                              const Signals& signals,
                              const std::function<void(std::uint64_t)>& progress) {
  KeyPass pass{.count = keys_to_preload(plan), .progress = progress};
  pass.patience = std::max(pass.patience, 2 * plan.timeout);
  const load::WorkloadOptions& workload = plan.workload;
  if (workload.kind == OperationKind::kCompareAndSet && workload.read_percent < 100 &&
      (pass.count > 0 || workload.keys > 0)) {
    plan.last_values = std::make_shared<load::LastValues>(plan.key_count());
    pass.done = [&plan](const load::Operation& operation, const load::Completion& completion,
                        load::TimePoint, load::TimePoint) {
      plan.last_values->by_key[operation.key] = completion.value;
    };
  }
  return pass.count == 0 ? Result<std::uint64_t>(0) : visit_keys(plan, factory, signals, pass);
}

}  // namespace raftperf::run
