// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <functional>
#include <string>

#include "base/exit_status.h"
#include "base/machine_cpu.h"
#include "experiment/search/capacity_search.h"
#include "experiment/series/headroom.h"
#include "measure/measurer.h"
#include "record/sweep_row.h"

namespace raftperf::experiment {

/// Receives the progress of an experiment, on the experiment's thread. By default it shows nothing.
class Listener {
 public:
  Listener() = default;
  virtual ~Listener() = default;
  Listener(const Listener&) = delete;
  Listener& operator=(const Listener&) = delete;

  /// A problem or a change of course, as one line.
  virtual void notice(const std::string& /*text*/) {}

  /// Returns the callbacks for this run.
  virtual run::SessionCallbacks run_started(const run::Plan& /*plan*/) { return {}; }
  virtual void run_ended() {}

  // Searches. Positions count from 0.
  virtual void system_started(const std::string& /*system*/, std::size_t /*position*/,
                              std::size_t /*count*/) {}
  virtual void warmed_up(const record::AutoWarmupRecord& /*warmup*/) {}
  /// A throughput round begins. `round` counts from 1. There may be time for fewer than `count`.
  virtual void round_started(std::uint64_t /*round*/, std::uint64_t /*count*/) {}
  /// A round of continuous runs begins, which check the throughput rounds or replace them.
  virtual void continuous_round_started(std::uint64_t /*round*/) {}
  /// `rows` are those of all systems so far; their limits are measured next.
  virtual void throughput_measured(const std::vector<analysis::SweepRow>& /*rows*/) {}
  /// `left` is the most that all systems which alternate may still take.
  virtual void steady_run_started(const std::string& /*system*/, const TrialRequest& /*run*/,
                                  load::Duration /*left*/) {}

  // Sweeps.
  virtual void point_started(const std::string& /*name*/, std::size_t /*position*/,
                             std::size_t /*count*/, load::Duration /*left*/) {}
  virtual void point_ended(const record::RunRecord& /*record*/) {}
};

/// Everything that a series needs from its caller; all of it is borrowed.
struct Context {
  const run::Place& place;
  run::Measurer& measurer;
  const run::Signals& signals;
  Listener& listener;
  std::function<std::chrono::steady_clock::time_point()> now = [] {
    return std::chrono::steady_clock::now();
  };
  std::function<Headroom()> headroom = Headroom::read;
  std::function<AllowedCpu()> cpu = [] { return allowed_cpu(); };
};

}  // namespace raftperf::experiment
