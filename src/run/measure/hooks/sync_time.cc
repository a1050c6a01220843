// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/sync_time.h"

#include <fmt/format.h>

#include <thread>

#include "base/collections.h"

namespace raftperf::run {
namespace {

using fault::SupervisedFault;

Result<SupervisedFault> delay_syncs(const SessionContext& context, std::chrono::nanoseconds delay) {
  return SupervisedFault::apply_to_all(context.running.keepers,
                                       fmt::format("delay-syncs {}", delay.count()));
}

}  // namespace

Result<void> SyncDelay::delay() {
  TRY_ASSIGN(delay_, delay_syncs(context_, context_.plan.faults.sync_time));
  if (const std::uint64_t limit = context_.plan.faults.sync_concurrency; limit > 0) {
    TRY_ASSIGN(limit_, SupervisedFault::apply_to_all(context_.running.keepers,
                                                     fmt::format("limit-syncs {}", limit)));
  }
  return {};
}

Result<void> SyncDelay::start() {
  TRY_ASSIGN(count_, SupervisedFault::apply_to_all(context_.running.keepers, "count-syncs"));
  TRY_ASSIGN(held_, SupervisedFault::apply_to_all(context_.running.keepers, "time-syncs"));
  return {};
}

record::SyncTimeRecord SyncDelay::finish(record::SyncTimeRecord measured) {
  const load::Duration requested = context_.plan.faults.sync_time;
  if (auto asked = SupervisedFault::apply_to_all(context_.running.keepers, "unseen-syncs")) {
    const auto nodes = asked->undo();
    measured.has_unseen_syncs = nodes && *nodes > 0;
  }
  measured.requested_us = std::chrono::duration<double, std::micro>(requested).count();
  if (limit_) {
    measured.concurrency = context_.plan.faults.sync_concurrency;
  }
  const auto counts = count_.value().undo_each();
  syncs_by_node_ = counts ? *counts : syncs_by_node_;
  const auto count =
      sum_of<std::uint64_t>(syncs_by_node_, [](const auto& each) { return each.second; });
  if (const auto held_ns = held_.value().undo(); held_ns && count > 0) {
    measured.syncs = count;
    measured.measured_us = static_cast<double>(*held_ns) / static_cast<double>(count) / 1e3;
  }
  return measured;
}

std::optional<double> SyncDelay::entries_per_sync(int node, const record::RunRecord& run) const {
  const auto syncs = syncs_by_node_.find(node);
  if (syncs == syncs_by_node_.end() || syncs->second == 0 || run.books.ok == 0 ||
      !run.faults.empty() || !run.verbs.empty()) {
    return std::nullopt;
  }
  // The syncs were counted from the start of the warm-up on. Reads may be entries too.
  const bool has_only_entries = !run.writes || (run.workload && run.workload->read_mode == "log");
  const double share = has_only_entries ? 1
                                        : static_cast<double>(run.writes->books.ok) /
                                              static_cast<double>(run.books.ok);
  return share * static_cast<double>(run.books.ok + run.warmup_books.ok) /
         static_cast<double>(syncs->second);
}

bool have_syncs_escaped(const ClientPlan& plan, const load::Summary& summary) {
  const auto p50 = summary.histograms.response.at(load::kP50);
  return plan.load.workload.read_percent == 0 && plan.load.workload.mix.empty() && p50 &&
         *p50 < plan.faults.sync_time && !plan.faults.allows_unawaited_syncs;
}

Result<record::SyncTimeRecord> confirm_sync_time(const SessionContext& context,
                                                 const std::function<Result<void>()>& write) {
  // Longer than a write takes without it, and shorter than the fastest election timeout.
  constexpr std::chrono::milliseconds kLongSync{40};
  constexpr std::chrono::milliseconds kBackgroundSyncWithin{300};
  const fault::FaultPlan& faults = context.plan.faults;
  TRY_ASSIGN(SupervisedFault longer, delay_syncs(context, kLongSync));
  const auto start = std::chrono::steady_clock::now();
  TRY(write());
  const bool has_waited = std::chrono::steady_clock::now() - start >= kLongSync;
  if (!has_waited) {
    std::this_thread::sleep_for(kBackgroundSyncWithin);
  }
  TRY_ASSIGN(const std::uint64_t delayed, longer.undo());
  if ((delayed > 0 && has_waited) || faults.allows_unawaited_syncs) {
    return record::SyncTimeRecord{.first_write =
                                      std::string(delayed == 0 ? record::kMadeNoSync
                                                  : has_waited ? record::kWaitedForSync
                                                               : record::kAnsweredBeforeSync)};
  }
  return Error::refused("the sync time cannot apply to {}: it {}", context.plan.system,
                        delayed == 0 ? "made no sync for a write"
                                     : "acknowledged a write without waiting for a sync")
      .advise(
          "make it sync each write with fsync, fdatasync, msync or io_submit, since O_SYNC and "
          "io_uring escape the delay");
}

}  // namespace raftperf::run
