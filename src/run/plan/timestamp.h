// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

namespace raftperf::run {

inline constexpr std::chrono::nanoseconds kTick{100};  ///< The time unit of .NET.

struct Timestamp {
  std::chrono::nanoseconds value{0};
  bool is_absolute = false;          ///< Since 1970; otherwise an offset.
  std::chrono::nanoseconds unit{0};  ///< The unit of a number; 0 for a date.
  bool lacks_seconds = false;
};

/// An offset, a Unix time in s, ms, us or ns, or a date and time. The decimal mark is a point or a
/// comma. A number is in `unit`; without one, an offset is in seconds, and the size of a Unix time
/// shows its unit. `is_day_first` decides what 01/02/2026 means.
std::optional<Timestamp> parse_timestamp(const std::string& text,
                                         std::optional<std::chrono::nanoseconds> unit = {},
                                         bool is_day_first = false);

/// Whether it is a time with either order of day and month.
bool is_timestamp(const std::string& text);

/// "ms", "5min" or "ticks".
std::optional<std::chrono::nanoseconds> parse_time_unit(std::string_view text);

}  // namespace raftperf::run
