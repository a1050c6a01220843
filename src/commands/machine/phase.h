// SPDX-License-Identifier: Apache-2.0
//
// One kind of load on this machine, and what the machine did meanwhile.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <vector>

#include "base/result.h"
#include "diagnose/machine_pauses.h"
#include "host/process.h"

namespace raftperf::machine {

enum class Strain : std::uint8_t {
  kIdle,
  kCpu,    ///< A thread computes on every core.
  kSyncs,  ///< Three threads write and sync, like the nodes of a local cluster.
  kBoth,
};

constexpr bool has_syncs(Strain strain) {
  return strain == Strain::kSyncs || strain == Strain::kBoth;
}

struct Phase {
  Strain strain = Strain::kIdle;
  load::Duration length{0};
  diagnose::MachinePauses pauses{};
  std::uint64_t throttled_periods = 0;  ///< Periods in which a control group's quota ran out.
  double own_cores = 0;                 ///< CPU time of this process per second.
  std::optional<double> other_cores{};  ///< CPU time of other programs on its cores, per second.
  std::optional<double> steal_share{};
  double syncs_per_s = 0;
  std::vector<double> speeds{};  ///< Loop iterations per second, in each fifth of a second.
};

struct PhaseRequest {
  Strain strain = Strain::kIdle;
  load::Duration length{0};         ///< Rounded up to a fifth of a second.
  std::filesystem::path directory;  ///< Where the synced logs are written.
  cluster::Interrupted interrupted;
};

/// Blocks. An Error reports a problem with the directory.
Result<Phase> run_phase(const PhaseRequest& request);

}  // namespace raftperf::machine
