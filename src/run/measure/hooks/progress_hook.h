// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "measure/hooks/hook.h"

namespace raftperf::run {

/// Keeps what only the seconds of a run show: its throughput over time, and its quickest response.
class ProgressHook final : public Hook {
 public:
  void second(const SecondReport& report) override;

  /// The quickest response of the whole run.
  [[nodiscard]] std::optional<load::Duration> fastest() const { return fastest_; }
  /// The successful responses in each second of the window.
  [[nodiscard]] const std::vector<std::uint64_t>& completed() const { return completed_; }

 private:
  std::optional<load::Duration> fastest_;
  std::vector<std::uint64_t> completed_;
};

}  // namespace raftperf::run
