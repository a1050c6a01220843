// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/machine_hook.h"

namespace raftperf::run {

MachineHook::MachineHook(const SessionContext& context) : context_(context) {
  // Time slices spread the machine's pauses over all clusters, and each run would add a pause
  // detector.
  if (!context_.is_interleaved) {
    watch_.emplace(context_.running.keepers);
  }
}

void MachineHook::slice_ended() {
  if (const auto to = machine_cpu(); to && slice_from_) {
    in_slices_.total += to->total - slice_from_->total;
    in_slices_.busy += to->busy - slice_from_->busy;
    in_slices_.stolen += to->stolen - slice_from_->stolen;
  }
}

MachineUsage MachineHook::finish(const RunResult& result, std::optional<int> leader) {
  if (context_
          .is_interleaved) {  // The other clusters keep the machine busy while this one is idle.
    from_.machine = MachineCpu();
    to_.machine = in_slices_;
  }
  MachineUsage usage{.busy_share = busy_share(from_.machine, to_.machine),
                     .steal_share = steal_share(from_.machine, to_.machine),
                     .throttled_periods = throttled_between(from_.quota, to_.quota)};
  if (from_.use.valid() && to_.use.valid() && !context_.plan.client_hosts) {
    usage.neighbour_share = observe::neighbour_share(from_.use.get(), to_.use.get());
  }
  if (watch_) {
    usage.machines = watch_->finish(result.start, result.summary.window, leader);
  }
  return usage;
}

MachineHook::Reading MachineHook::read_now() const {
  const auto read_use = [keepers = context_.running.keepers, others_cpu = context_.others_cpu] {
    const std::optional<double> others_s = others_cpu();
    observe::CpuUse use = observe::read_cpu_use(keepers);
    use.ours_s = use.ours_s && others_s ? std::optional(*use.ours_s + *others_s) : std::nullopt;
    return use;
  };
  return {.machine = machine_cpu(),
          .quota = cpu_quota(),
          .use = std::async(std::launch::async, read_use)};
}

}  // namespace raftperf::run
