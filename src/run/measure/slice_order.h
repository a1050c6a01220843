// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "workload/time.h"

namespace raftperf::run {

/// One of the runs that share the machine.
struct SliceTaker {
  std::function<std::optional<load::Duration>()> loaded;  ///< None once its load is over.
  std::function<void()> run_slice;
};

/// Runs time slices until every load is over. The loaded times grow alike, however long each run's
/// slices are. The order is shuffled, so that no run always inherits the deferred work of the same
/// other run.
void give_slices(std::vector<SliceTaker> takers, std::uint64_t seed);

}  // namespace raftperf::run
