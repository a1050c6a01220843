// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace raftperf::load {

/// The longest warm-up. Three JVMs of Ratis compile for minutes on two cores.
inline constexpr std::chrono::seconds kWarmupMax{480};
inline constexpr std::chrono::seconds kWarmupMaxWithoutJit{40};

/// One second of warm-up.
struct WarmupSample {
  double achieved_per_s = 0;
  /// CPU time of all nodes per operation; none if it cannot be read.
  std::optional<double> cpu_us;
  double compiler_share = 0;       ///< The part of that CPU time spent in a JIT compiler.
  std::optional<double> p50_us{};  ///< Only at a fixed rate, where throughput cannot rise.
};

/// The conditions of a steady state that are not met; none once it is reached. They are
/// "duration", "throughput" (it neither rises nor falls), "latency" and "cpu" (they have stopped
/// falling), and "compiler" (no JIT compiler is still at work). Samples are in time order.
std::vector<std::string> unmet_conditions(std::span<const WarmupSample> samples);

/// How long a warm-up may last; longer once a JIT compiler has been seen.
double warmup_limit_s(std::span<const WarmupSample> samples);

}  // namespace raftperf::load
