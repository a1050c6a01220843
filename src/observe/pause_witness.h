// SPDX-License-Identifier: Apache-2.0
//
// Sees the times in which nothing of this process could run on any core: a hypervisor or a CPU
// quota had stopped the machine, or a signal the process. Needs no privilege.
#pragma once

#include <chrono>
#include <thread>
#include <vector>

#include "load/pauses.h"

namespace raftperf::observe {

/// Shorter ones cannot be told from the wait for a time slice.
inline constexpr load::Duration kMachinePauseMin = std::chrono::milliseconds{5};

/// A thread on each of up to four cores wakes every millisecond, and notes when it is late. One
/// late thread has only waited for its core; a pause is a time in which all were late.
///
/// The threads have normal priority, since real-time threads are exempt from a CPU quota. Other
/// programs that keep every core oversubscribed therefore look like pauses too.
class PauseWitness {
 public:
  /// Starts watching. Pauses are dated relative to `origin`.
  explicit PauseWitness(load::TimePoint origin);

  /// Stops watching, and returns the pauses in order. Only their `start` and `end` have a meaning.
  std::vector<load::Pause> finish();

 private:
  std::vector<load::PauseList> late_;  ///< By thread, which owns it until it is joined.
  std::vector<std::jthread> threads_;
};

/// The numbers of the cores that this process may run on.
std::vector<std::size_t> allowed_cores();

}  // namespace raftperf::observe
