// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "base/result.h"
#include "experiment/selftest/selftest.h"

namespace raftperf::run {

/// The true service time.
inline constexpr int kStubDelayMs = 5;

enum class Client : std::uint8_t { kRuns, kIsStopped };

struct ServiceTail {
  double p95_ms = 0;
  double p99_ms = 0;
};

/// One run against the stub. None if the kernel provides no receive timestamps.
using MeasureTail = std::function<Result<std::optional<ServiceTail>>(Client)>;

/// Checks that pauses of the client do not count as service time. Another program can delay one
/// run, but a wrong timestamp is wrong every time, so it makes up to six attempts and reports each.
/// It fails if at least half of them fail and the others do not contradict that.
Result<Check> check_stopped_client(const MeasureTail& measure);

}  // namespace raftperf::run
