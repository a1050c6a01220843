// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <thread>

#include "measure/hooks/hook.h"

namespace raftperf::run {

/// Compacts the history of earlier runs or of an automatic warm-up, which is not this run's to
/// compact.
Result<void> discard_history(const SessionContext& context);

/// Compacts as Kubernetes does: each time up to the revision of the time before.
class CompactionHook final : public Hook {
 public:
  /// `first_revision` is where the first compaction ends; 0 stands for the start of the window.
  CompactionHook(const SessionContext& context, std::uint64_t first_revision)
      : context_(context), previous_(first_revision) {}

  void window_started() override;

  /// The revision of the latest compaction. Thread-safe.
  [[nodiscard]] std::uint64_t compacted() const { return compacted_; }

  /// Returns an event for each compaction.
  EventList finish(const RunResult& result);

 private:
  using Clock = std::chrono::steady_clock;
  struct Round {
    load::TimePoint from;
    load::TimePoint to;
    std::uint64_t revision = 0;
    std::string problem{};  ///< Why it failed.
  };

  void run(const std::stop_token& stop);

  /// False if there was nothing to compact.
  Result<bool> compact();

  const SessionContext& context_;
  std::atomic<std::uint64_t> compacted_{0};
  std::uint64_t previous_ = 0;
  std::vector<Round> rounds_;
  std::jthread thread_;
};

}  // namespace raftperf::run
