// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <optional>
#include <string>

namespace raftperf::run {

inline constexpr std::chrono::nanoseconds kTick{100};  ///< Of .NET.

struct Timestamp {
  std::chrono::nanoseconds value{0};
  bool is_absolute = false;          ///< Since 1970; otherwise an offset.
  std::chrono::nanoseconds unit{0};  ///< Of a number; 0 for a date.
};

/// An offset, a Unix time in s, ms, us or ns, or an ISO 8601 date and time, which is UTC unless it
/// has a zone. The decimal mark is a point or a comma. A number is in `unit`; without one, an
/// offset is in seconds, and the size of a Unix time shows its unit.
std::optional<Timestamp> parse_timestamp(std::string text,
                                         std::optional<std::chrono::nanoseconds> unit = {});

}  // namespace raftperf::run
