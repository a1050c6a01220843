// SPDX-License-Identifier: Apache-2.0
//
// Profiles of processes on this machine: by async-profiler for a JVM, and otherwise by perf. A Go
// program may supply its own wall-clock profile.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <filesystem>
#include <memory>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "record/folded_stacks.h"

namespace raftperf::observe {

struct ProfilerOptions {
  std::vector<pid_t> processes;       ///< The processes of one node.
  std::chrono::nanoseconds interval;  ///< CPU time between two samples.
  std::filesystem::path scratch;      ///< An empty directory for the tool's files.
  std::filesystem::path build;        ///< Where raftperf's own files are.
  bool is_wall_clock = false;         ///< Its samples then include threads that wait.
};

/// Samples between `start` and `stop`, which do not block. One thread at a time.
class Profiler {
 public:
  Profiler() = default;
  virtual ~Profiler() = default;
  Profiler(const Profiler&) = delete;
  Profiler& operator=(const Profiler&) = delete;

  virtual void start() = 0;
  virtual void stop() = 0;
  /// Blocks while symbols are resolved. REQUIRES: `stop` was called.
  virtual Result<record::FoldedStacks> finish() = 0;

  [[nodiscard]] virtual std::string_view tool() const = 0;
  [[nodiscard]] virtual bool samples_kernel() const = 0;
  /// Whether a wall-clock profile lacks the threads that run.
  [[nodiscard]] virtual bool has_only_waits() const { return false; }
};

/// 2 ms, or more in a long window, so that a busy core yields a bounded number of samples.
std::chrono::nanoseconds sampling_interval(std::chrono::nanoseconds window);

/// Attaches the tool that suits the processes, and returns once it is ready to start.
Result<std::unique_ptr<Profiler>> attach_profiler(const ProfilerOptions& options);

/// Converts stacks that are weighed in nanoseconds to samples, at least one for each.
record::FoldedStacks as_samples(record::FoldedStacks stacks, std::chrono::nanoseconds interval);

/// Says which file lacks symbols if that hides much of a profile; otherwise empty.
std::string missing_symbols(const record::FoldedStacks& stacks);

}  // namespace raftperf::observe
