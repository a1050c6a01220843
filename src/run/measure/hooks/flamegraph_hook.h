// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "base/temporary_directory.h"
#include "measure/hooks/hook.h"
#include "observe/profiler.h"

namespace raftperf::run {

/// Profiles the leader and a follower over the window.
class FlamegraphHook final : public Hook {
 public:
  explicit FlamegraphHook(const SessionContext& context) : context_(context) {}

  /// Attaches the profilers.
  Result<void> start(bool has_leader);
  void window_started() override;
  void window_ended() override;

  /// Writes the profiles into the results directory.
  std::vector<record::FlamegraphRecord> finish();

 private:
  struct Profiled {
    record::FlamegraphRecord record;
    std::unique_ptr<observe::Profiler> profiler;
    std::unique_ptr<observe::Profiler> wall_clock;  ///< Null if the record says why there is none.
  };

  Result<void> attach(const char* role, int node);
  Result<void> save(Profiled& each) const;
  Result<void> save_wall_clock(Profiled& each, const record::FoldedStacks& on_cpu) const;

  const SessionContext& context_;
  std::vector<TemporaryDirectory> scratch_;
  std::vector<Profiled> profiled_;  ///< Destroyed before their directories.
  bool started_ = false;
  bool stopped_ = false;
};

}  // namespace raftperf::run
