// SPDX-License-Identifier: Apache-2.0
//
// Faults that are repeated at an interval: NAME@WHEN[+LENGTH]/INTERVAL.
#pragma once

#include <chrono>
#include <optional>

#include "fault/schedule.h"

namespace raftperf::fault {

/// None if the fault is not repeated.
std::optional<std::chrono::nanoseconds> interval_of(const Fault& fault);

/// Whether the fault's interval, if it has one, is valid.
Result<void> check_interval(const Fault& fault);

/// The schedule with a copy of each repeated fault for every repetition that ends within the
/// window, sorted by time.
Result<Schedule> with_repetitions(Schedule schedule, std::chrono::nanoseconds window);

}  // namespace raftperf::fault
