// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>

#include "experiment/series/series.h"

namespace raftperf::experiment {

/// Decides when a further round may begin beside those that run. Rounds differ widely in their
/// cost, and one that waits for a stuck node has none, so the cores are watched instead of counted.
class JobGate {
 public:
  /// `jobs` is the user's choice, or 0. `series` is borrowed.
  JobGate(std::size_t jobs, bool runs_on_jvm, const Series& series);

  /// If it returns true, the caller is taken to begin one.
  bool admits(std::size_t running);

 private:
  const Series& series_;
  const bool is_fixed_;
  AllowedCpu reading_;
  std::size_t jobs_max_;
  double spare_cores_ = 0;  ///< The spare cores at the last reading, less one for each round since.
};

}  // namespace raftperf::experiment
