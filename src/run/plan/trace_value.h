// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <optional>
#include <string>

namespace raftperf::run {

/// A rate, a count or a counter's reading in a cell of a trace.
struct TraceValue {
  double number = 0;
  std::optional<std::chrono::nanoseconds> per{};  ///< If the cell has a unit, as in "100 ops/s".
  std::string digits{};  ///< As written, but without the unit and unambiguous grouping.
};

/// None unless it is finite and not negative. The decimal mark is a point or a comma, and
/// apostrophes or spaces may group thousands.
std::optional<TraceValue> parse_trace_value(const std::string& cell);

}  // namespace raftperf::run
