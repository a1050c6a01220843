// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>

#include "experiment/sweep/sweep_run.h"
#include "experiment/systems.h"

namespace raftperf::experiment {

struct TwoBuilds {
  std::string system;    ///< A name, or the path of a description.
  std::string baseline;  ///< An executable, as is the next.
  std::string candidate;
  std::uint64_t repeats = 6;
};

/// A sweep over `executable`: each repeat runs both builds, and they take turns at going first.
Result<SweepSchedule> plan_two_builds(const TwoBuilds& builds, const Options& flags,
                                      const Place& place);

}  // namespace raftperf::experiment
