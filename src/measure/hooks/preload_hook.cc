// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/preload_hook.h"

#include <algorithm>
#include <cmath>

#include "base/printable.h"
#include "engine/preload.h"
#include "load/history.h"
#include "measure/node_logs.h"
#include "measure/room.h"
#include "plan/plan_workload.h"

namespace raftperf::run {
namespace {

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
    double reads = 0;
    for (const load::Share& share : mix.shares) {
      reads += is_read(share.verb) ? share.weight : 0;
    }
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

class PreloadHook final : public SessionHook {
 public:
  explicit PreloadHook(SessionState& state) : state_(state) {}

  Result<void> cluster_ready() override {
    const std::uint64_t total = keys_to_preload(state_.load);
    const auto show = [&](std::uint64_t done) {
      state_.callbacks.step(preload_progress(done, total, "keys"));
    };
    const auto unknown = preload(state_.load, *state_.factory, *state_.load_signals, show);
    if (!unknown) {
      const bool at_quota = state_.load_signals->stopping() && !state_.signals.stopping();
      state_.refuse(at_quota);
      return Error{"cannot preload the keys: " +
                   (at_quota
                        ? "the database came close to its quota; lower --keys or --value-size"
                        : cluster::printable(without_known_credentials(state_, unknown.error())))};
    }
    if (total > 0) {
      show(total);
    }
    state_.wrote_before = state_.wrote_before || *unknown > 0;
    return {};
  }

  void describe(const RunResult&) override {
    state_.record.workload = workload_of(state_.load, *state_.factory);
    state_.record.workload->kubernetes = state_.plan.objects.model;
  }

 private:
  SessionState& state_;
};

}  // namespace

std::unique_ptr<SessionHook> make_preload_hook(SessionState& state) {
  return std::make_unique<PreloadHook>(state);
}

}  // namespace raftperf::run
