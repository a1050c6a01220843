// SPDX-License-Identifier: Apache-2.0
//
// What a supervisor says of its machine, as lines of its protocol (keeper.h).
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "host/pause_detector.h"

namespace raftperf::cluster {

/// Processes with the same kernel and control groups are paused together.
struct MachineIdentity {
  std::string kernel;  ///< The kernel's boot id.
  std::string groups;

  friend bool operator==(const MachineIdentity&, const MachineIdentity&) = default;
};

/// The identity of the calling process's machine.
MachineIdentity machine_identity();

struct MachineReading {
  MachineIdentity identity;
  std::chrono::nanoseconds at{0};  ///< CLOCK_MONOTONIC there.
  /// CPU time of the supervisor and of its node, through all restarts.
  std::chrono::nanoseconds spent{0};
};

std::string to_text(const MachineReading& reading);
std::optional<MachineReading> parse_machine_reading(const std::string& text);

/// Takes as many pauses from the front of `rest` as fit one line.
std::string take_pauses_text(DetectedPauses& rest);
std::optional<DetectedPauses> parse_pauses(const std::string& text);

}  // namespace raftperf::cluster
