// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/preloaded_keys.h"

#include <algorithm>
#include <cmath>

#include "base/collections.h"
#include "base/printable.h"
#include "engine/preload.h"
#include "load/history.h"
#include "measure/node_logs.h"
#include "measure/room.h"
#include "plan/plan_workload.h"

namespace raftperf::run {

record::WorkloadRecord workload_of(const RunPlan& plan, const drivers::DriverFactory& factory) {
  const load::WorkloadOptions& options = plan.workload;
  record::WorkloadRecord workload{
      .operation = std::string(to_string(options.kind)),
      .read_percent = options.read_percent,
      .key_size = options.key_size > 0 ? std::optional(options.key_size) : std::nullopt,
      .value_size = has_payload(plan, factory) ? options.value_size : 0,
      .preloaded = keys_to_preload(plan),
      .send_to = std::string(to_string(plan.send_to)),
      .state_bytes = plan.state_bytes};
  if (const load::Mix& mix = options.mix; !mix.empty()) {
    auto reads = sum_of<double>(
        mix.shares, [&](const auto& share) { return is_read(share.verb) ? share.weight : 0; });
    workload.operation = "mix";
    workload.read_percent =
        static_cast<std::uint32_t>(std::lround(100 * reads / mix.total_weight()));
    workload.preloaded = mix.objects();
  } else if (plan.history != nullptr) {
    workload.keys = plan.history->keys();
    workload.key_distribution = "history";
  } else if (plan.has_key_per_write()) {
    workload.key_distribution = "per-write";
  } else if (options.keys > 0) {
    workload.keys = options.keys;
    workload.key_distribution = to_string(options.distribution);
  } else if (options.has_keys()) {
    workload.keys = plan.mode == load::LoadMode::kClosed
                        ? plan.outstanding
                        : std::min(plan.outstanding, load::kOpenLoopChains);
    workload.key_distribution = "per-client";
  }
  return workload;
}

Result<PreloadedKeys> preload_keys(const SessionContext& context) {
  const std::uint64_t total = keys_to_preload(context.load);
  const auto show = [&](std::uint64_t done) {
    context.callbacks.step(preload_progress(done, total, "keys"));
  };
  RunPlan load = context.load;
  const auto unknown = preload(load, *context.factory, *context.load_signals, show);
  if (!unknown && context.load_signals->stopping() && !context.signals.stopping()) {
    return Error::refused("cannot preload the keys: the database came close to its quota")
        .advise("lower --keys or --value-size");
  }
  if (!unknown) {
    return Error::unavailable(
        "cannot preload the keys: " +
        cluster::printable(without_known_credentials(context, unknown.error())));
  }
  if (total > 0) {
    show(total);
  }
  return PreloadedKeys{.has_unknown_write = *unknown > 0, .last_values = load.last_values};
}

}  // namespace raftperf::run
