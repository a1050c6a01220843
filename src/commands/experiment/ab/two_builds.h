// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "experiment/sweep/sweep_run.h"
#include "experiment/systems.h"

namespace raftperf::experiment {

struct TwoBuilds {
  std::string system;     ///< A name, or the path of a system definition.
  std::string baseline;   ///< The baseline's value of `option`.
  std::string candidate;  ///< The candidate's value of `option`.
  std::uint64_t repeats = 6;
  /// The option that differs: "executable", or "set" or "server-flags" for two settings of one
  /// build.
  std::string option = "executable";
};

/// Takes the two sides from "set=batch_max=1" or "server_flags=--fast", as `compare` names them.
Result<void> take_settings(const std::vector<std::string>& between, TwoBuilds& builds);

/// A sweep over `option`: each repeat runs both builds, and they alternate in going first.
Result<SweepSchedule> plan_two_builds(const TwoBuilds& given, const Options& given_flags,
                                      const Place& place);

}  // namespace raftperf::experiment
