// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>

namespace raftperf::record {

/// The CPU profile of one node over the measurement window.
struct FlamegraphRecord {
  std::string role;  ///< At the start of the window: leader, follower, or node if it is not known.
  int node = 0;
  std::string file;        ///< Folded stacks in the run's directory; empty if profiling failed.
  std::string tool;        ///< perf or async-profiler.
  double interval_us = 0;  ///< The CPU time that one sample stands for.
  std::uint64_t samples = 0;
  bool kernel = true;  ///< Whether time in the kernel was sampled.
  std::string note{};  ///< Why there is no file, or what the profile lacks.
};

}  // namespace raftperf::record
