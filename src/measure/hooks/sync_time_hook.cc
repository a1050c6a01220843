// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/sync_time_hook.h"

#include <fmt/format.h>

#include <thread>

#include "fault/supervised_fault.h"

namespace raftperf::run {
namespace {

using fault::SupervisedFault;

Result<SupervisedFault> delay_syncs(const SessionState& state, std::chrono::nanoseconds delay) {
  return SupervisedFault::apply_to_all(state.running.keepers,
                                       fmt::format("delay-syncs {}", delay.count()));
}

class SyncTimeHook final : public SessionHook {
 public:
  explicit SyncTimeHook(SessionState& state) : state_(state) {}

  Result<void> nodes_known() override {
    TRY_ASSIGN(delay_, delay_syncs(state_, state_.plan.faults.sync_time));
    return {};
  }

  Result<void> before_load() override {
    TRY_ASSIGN(count_, SupervisedFault::apply_to_all(state_.running.keepers, "count-syncs"));
    TRY_ASSIGN(held_, SupervisedFault::apply_to_all(state_.running.keepers, "time-syncs"));
    return {};
  }

  void after_load(const RunResult& result, load::Surroundings& surroundings) override {
    const load::Duration requested = state_.plan.faults.sync_time;
    auto& kept = state_.record.sync_time;
    record::SyncTimeRecord& measured = kept ? *kept : kept.emplace();
    if (auto asked = SupervisedFault::apply_to_all(state_.running.keepers, "unseen-syncs")) {
      const auto nodes = asked->undo();
      measured.has_unseen_syncs = nodes && *nodes > 0;
    }
    measured.requested_us = std::chrono::duration<double, std::micro>(requested).count();
    const auto count = count_.value().undo();
    if (const auto held_ns = held_.value().undo(); count && held_ns && *count > 0) {
      measured.syncs = *count;
      measured.measured_us = static_cast<double>(*held_ns) / static_cast<double>(*count) / 1e3;
    }
    // A slow first write can pass `confirm_sync_time` without having waited for a sync.
    const auto& workload = state_.load.workload;
    const auto p50 = result.summary.histograms.response.at(load::kP50);
    if (workload.read_percent == 0 && workload.mix.empty() && p50 && *p50 < requested &&
        !state_.plan.faults.allows_unawaited_syncs) {
      surroundings.observed.push_back({"syncs_escaped", 1});
    }
  }

 private:
  SessionState& state_;
  std::optional<SupervisedFault> delay_;
  std::optional<SupervisedFault> count_;
  std::optional<SupervisedFault> held_;
};

}  // namespace

std::unique_ptr<SessionHook> make_sync_time_hook(SessionState& state) {
  return state.plan.faults.sync_time.count() == 0 ? nullptr : std::make_unique<SyncTimeHook>(state);
}

Result<void> confirm_sync_time(SessionState& state, const std::function<Result<void>()>& write) {
  // Longer than a write takes without it, and shorter than the fastest election timeout.
  constexpr std::chrono::milliseconds kLongSync{40};
  constexpr std::chrono::milliseconds kBackgroundSyncWithin{300};
  const fault::FaultPlan& faults = state.plan.faults;
  if (faults.sync_time.count() == 0 || state.plan.has_served) {
    return {};
  }
  TRY_ASSIGN(SupervisedFault longer, delay_syncs(state, kLongSync));
  const auto start = std::chrono::steady_clock::now();
  TRY(write());
  const bool has_waited = std::chrono::steady_clock::now() - start >= kLongSync;
  if (!has_waited) {
    std::this_thread::sleep_for(kBackgroundSyncWithin);
  }
  TRY_ASSIGN(const std::uint64_t delayed, longer.undo());
  if ((delayed > 0 && has_waited) || faults.allows_unawaited_syncs) {
    state.record.sync_time.emplace().first_write = delayed == 0 ? record::kMadeNoSync
                                                   : has_waited ? record::kWaitedForSync
                                                                : record::kAnsweredBeforeSync;
    return {};
  }
  state.refuse();
  return Error{
      fmt::format("the sync time cannot apply to {}: it {}; make it sync each write with fsync, "
                  "fdatasync, msync or io_submit, since O_SYNC and io_uring escape the delay",
                  state.plan.system,
                  delayed == 0 ? "made no sync for a write"
                               : "acknowledged a write without waiting for a sync")};
}

}  // namespace raftperf::run
