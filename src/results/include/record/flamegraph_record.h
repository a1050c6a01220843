// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace raftperf::record {

struct ComponentRecord {
  std::string name;  ///< library, log, transport, adapter, runtime, kernel or other.
  std::uint64_t samples = 0;
};

/// The profiles of one node over the measurement window.
struct FlamegraphRecord {
  std::string role;  ///< At the start of the window: leader, follower, or node if it is not known.
  int node = 0;
  std::string file;        ///< Folded stacks in the run's directory; empty if profiling failed.
  std::string tool;        ///< perf or async-profiler.
  double interval_us = 0;  ///< The CPU time that one sample stands for.
  std::uint64_t samples = 0;
  bool kernel = true;                         ///< Whether time in the kernel was sampled.
  std::string note{};                         ///< Why there is no file, or what the profile lacks.
  std::vector<ComponentRecord> components{};  ///< Empty if the definition has no `[components]`.
  /// The wall-clock profile, whose samples also stand for `interval_us`; empty if there is none.
  std::string wall_file{};
  std::string wall_tool{};
  std::string wall_note{};  ///< Why there is no such file.
};

}  // namespace raftperf::record
