// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <optional>

#include "cluster/cluster.h"
#include "engine/observer.h"

namespace raftperf::run {

/// What a session tells while it runs. The first two, and `watch_lag`, come from another thread.
struct SessionCallbacks {
  std::function<void(const SecondReport&)> second = [](const auto&) {};
  std::function<void(const Progress&)> progress = [](const auto&) {};
  cluster::Notice notice = cluster::kNobody;  ///< Something is not as it should be.
  cluster::Notice step = cluster::kNobody;    ///< What is being done.
  /// The lags of watch events since the last call. May be empty.
  std::function<void(const load::Histogram&)> watch_lag{};
};

/// Reads the CPU seconds that some nodes have used so far; none if that is unknown. Thread-safe.
using CpuSeconds = std::function<std::optional<double>()>;

}  // namespace raftperf::run
