// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "drivers/driver_factory.h"
#include "load/summary_builder.h"

namespace raftperf::run {

/// What one worker's thread did.
struct WorkerReport {
  drivers::TransportStats transport;  ///< This and the next two are known once it is connected.
  std::uint32_t connections_at_start = 0;
  std::uint32_t request_bytes = 0;
  std::string pace;
  load::Refusal refusal;
  load::Duration cpu_time{0};  ///< Of this thread, from start to end.
  load::Duration cpu_wait{0};  ///< This and the next: see TurnTime. Inside the window.
  load::Duration overslept{0};
  std::optional<load::WorkerTotals> totals;  ///< None before its end.
};

/// What a run gave, beside the seconds that were reported while it ran.
struct RunResult {
  load::Summary summary;
  std::vector<WorkerReport> workers;
  drivers::TransportStats transport;  ///< Of all workers, as what follows.
  std::uint32_t connections_at_start = 0;
  std::uint32_t request_bytes = 0;
  std::string pace;
  load::Refusal refusal;  ///< The latest; it lasts if no worker was answered ok since.
  load::TimePoint start;  ///< What the schedule is relative to.
  std::chrono::system_clock::time_point window_start_utc;
};

/// Adds one worker's transport counters to a total.
void add(drivers::TransportStats& to, const drivers::TransportStats& from) noexcept;

/// Joins what the workers did with the sum of their seconds, which began at `start`.
RunResult sum_up(load::SummaryBuilder seconds, std::vector<WorkerReport> workers,
                 load::TimePoint start);

}  // namespace raftperf::run
