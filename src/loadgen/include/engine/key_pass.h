// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>

#include "engine/run_plan.h"
#include "engine/signals.h"

namespace raftperf::run {

/// One successful write or read of each of a range of keys.
struct KeyPass {
  std::uint64_t first = 0;
  std::uint64_t count = 0;
  /// If set, the key at each position from `first` on. Otherwise the position is the key.
  std::function<std::uint64_t(std::uint64_t)> key_at{};
  bool read = false;
  std::uint64_t tag = 0;  ///< If not 0, the first word of every payload, and the key is the second.
  load::Duration patience = std::chrono::seconds{10};  ///< The longest time without a success.
  bool outlasts_stop = false;  ///< Only a second signal ends it, as for a check after the load.
  /// No further key is begun after this time.
  load::TimePoint until = load::TimePoint::max();
  /// Called for each success, with the times of request and response.
  std::function<void(const load::Operation&, const load::Completion&, load::TimePoint,
                     load::TimePoint)>
      done{};
  /// Called once a second with the number of finished keys.
  std::function<void(std::uint64_t)> progress{};
};

/// Runs the pass on the calling thread and repeats what fails. Returns the number of attempts of
/// unknown outcome. An error quotes the server's last refusal, which may contain any bytes.
Result<std::uint64_t> visit_keys(const RunPlan& plan, const drivers::DriverFactory& factory,
                                 const Signals& signals, const KeyPass& pass);

}  // namespace raftperf::run
