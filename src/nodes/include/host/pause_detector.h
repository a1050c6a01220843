// SPDX-License-Identifier: Apache-2.0
//
// Sees the times in which a hypervisor, a CPU quota or a freezer had stopped the machine. Needs no
// privilege.
#pragma once

#include <cstdint>
#include <optional>
#include <thread>
#include <vector>

#include "base/cpu_quota.h"
#include "load/pauses.h"

namespace raftperf::cluster {

/// Whether a stop of this process, by a signal or a freezer, is a pause of the machine. For the
/// load generator it is not, since it may be stopped alone.
enum class Stops : std::uint8_t { kCount, kIgnore };

struct DetectedPauses {
  std::vector<load::Pause> pauses;  ///< The pauses in order. Only `start` and `end` have a meaning.
  std::optional<double> quota_cores{};  ///< The quota of a control group that used it up meanwhile.
};

/// A thread on each of up to four cores wakes every few milliseconds, and notes when it is late. A
/// pause is a time in which at least half were late, and not because other threads had their cores.
/// Half is enough because a quota runs out on each core by itself, and what ran there is stuck.
///
/// The threads have normal priority, since real-time threads are exempt from a CPU quota.
class PauseDetector {
 public:
  /// Starts watching. Pauses are dated relative to `origin`.
  PauseDetector(load::TimePoint origin, Stops stops);

  /// Stops watching.
  DetectedPauses finish();

 private:
  struct Core {
    load::PauseList late;
    /// The pauses in `late` that this kernel's scheduler does not explain.
    load::PauseList absent;
  };

  static void watch(const std::stop_token& stop, load::TimePoint origin, Stops stops, Core& core);

  const std::uint64_t throttled_before_ = cpu_quota().value_or(CpuQuota{}).throttled_periods;
  std::vector<Core> cores_;  ///< Each belongs to its thread until that is joined.
  std::vector<std::jthread> threads_;
};

}  // namespace raftperf::cluster
