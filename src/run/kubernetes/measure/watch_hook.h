// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "kubernetes/measure/watchers.h"
#include "measure/hooks/hook.h"

namespace raftperf::run {

struct WatchResults {
  record::WatchRecord watch;
  record::LatencyRecord lag;
  std::string csv;  ///< The contents of watch.csv.
  record::CheckRecord check{};
  FindingList findings{};
};

/// Runs the watchers of a load.
class WatchHook final : public Hook {
 public:
  /// `compacted` returns the revision of the latest compaction, on any thread.
  WatchHook(const SessionContext& context, std::function<std::uint64_t()> compacted)
      : context_(context), compacted_(std::move(compacted)) {}

  /// Opens the watches. Returns the log in which the workers must note their writes.
  Result<std::shared_ptr<load::WriteLog>> start();
  void second(const SecondReport& report) override;

  /// Waits for the last events. The `faults`, and the compactions among the `events`, may explain a
  /// stall.
  WatchResults finish(const RunResult& result, const std::vector<record::FaultRecord>& faults,
                      const EventList& events);

 private:
  void tell_lag();
  [[nodiscard]] bool is_stored(std::uint64_t revision) const;
  Result<void> open();
  [[nodiscard]] record::WatchRecord counts() const;

  /// What raftperf was doing to the cluster at that time.
  [[nodiscard]] std::string during(double from_s, double to_s,
                                   const std::vector<record::FaultRecord>& faults,
                                   const EventList& events) const;
  [[nodiscard]] std::string redacted(const std::string& text) const;

  const SessionContext& context_;
  std::function<std::uint64_t()> compacted_;
  std::optional<Watchers> watchers_;
  std::vector<std::pair<double, double>> lists_;  ///< When those of `Mix::lists_at` ran, in s.
};

}  // namespace raftperf::run
