// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string_view>

namespace raftperf {

struct DateTime {
  std::chrono::nanoseconds since_1970{0};
  std::size_t size = 0;  ///< The length of its text.
  bool has_seconds = false;
  bool has_fraction = false;
};

inline constexpr const char* kIsoDate = "%Y-%m-%d";

/// The date and time of day at the start of `text`, in UTC unless a zone follows. `date_format` is
/// for strptime. None before 1970 and after 2200.
std::optional<DateTime> date_time_at(std::string_view text, const char* date_format = kIsoDate);

}  // namespace raftperf
