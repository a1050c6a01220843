// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <optional>
#include <utility>

namespace raftperf::run {

/// Adds up the CPU time that a cluster uses while it has no load. `cpu_s` is what its nodes have
/// used so far; an idle period does not count if that is unknown at either end.
class IdleWatch {
 public:
  using Clock = std::chrono::steady_clock;

  void begin(std::optional<double> cpu_s, Clock::time_point now) {
    began_ = cpu_s ? std::optional(std::pair(*cpu_s, now)) : std::nullopt;
  }

  [[nodiscard]] bool is_idle() const { return began_.has_value(); }

  void end(std::optional<double> cpu_s, Clock::time_point now) {
    if (const auto began = std::exchange(began_, std::nullopt); began && cpu_s) {
      used_s_ += *cpu_s - began->first;
      rested_s_ += std::chrono::duration<double>(now - began->second).count();
    }
  }

  /// The cores that the cluster kept busy in the idle periods that have ended, which are then
  /// forgotten. None if they were too short for the kernel's accounting, which has steps of 10 ms.
  std::optional<double> take_cores() {
    constexpr double kRestedMinS = 0.5;
    const IdleWatch ended = std::exchange(*this, {});
    return ended.rested_s_ < kRestedMinS ? std::nullopt
                                         : std::optional(ended.used_s_ / ended.rested_s_);
  }

 private:
  std::optional<std::pair<double, Clock::time_point>> began_;
  double used_s_ = 0;
  double rested_s_ = 0;
};

}  // namespace raftperf::run
