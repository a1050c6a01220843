// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <string>

namespace raftperf::fault {

/// The faults and the emulated distance of a run, as validated option values.
struct FaultPlan {
  std::string schedule;                    ///< For `parse_schedule`; "": no faults.
  std::string rtt;                         ///< For `parse_round_trips`; "": no emulated distance.
  std::chrono::nanoseconds p99_target{0};  ///< What counts as recovered.
};

}  // namespace raftperf::fault
