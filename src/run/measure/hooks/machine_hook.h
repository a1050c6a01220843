// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <future>

#include "base/cpu_quota.h"
#include "base/machine_cpu.h"
#include "measure/hooks/hook.h"
#include "observe/machine_watch.h"
#include "observe/neighbours.h"

namespace raftperf::run {

/// The shares are of the client's machine, in the window. A member is empty if it is unknown.
struct MachineUsage {
  std::optional<double> busy_share;
  std::optional<double> steal_share;
  std::optional<std::uint64_t> throttled_periods;
  std::optional<double> neighbour_share{};
  std::vector<load::WatchedMachine> machines{};
};

/// Watches what else happens on the machines: pauses, steal time, a CPU quota and other programs.
class MachineHook final : public Hook {
 public:
  explicit MachineHook(const SessionContext& context);
  void slice_started() override { slice_from_ = machine_cpu(); }
  void slice_ended() override;
  void window_started() override { from_ = read_now(); }
  void window_ended() override { to_ = read_now(); }

  /// `leader` is the node that led throughout, if any did.
  MachineUsage finish(const RunResult& result, std::optional<int> leader);

 private:
  /// The counters of the client's machine at one end of the window.
  struct Reading {
    std::optional<MachineCpu> machine;
    std::optional<CpuQuota> quota;
    std::future<observe::CpuUse> use;
  };

  [[nodiscard]] Reading read_now() const;

  const SessionContext& context_;
  std::optional<observe::MachineWatch> watch_;
  Reading from_;
  Reading to_;
  std::optional<MachineCpu> slice_from_;
  MachineCpu in_slices_;
};

}  // namespace raftperf::run
