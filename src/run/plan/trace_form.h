// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "base/result.h"

namespace raftperf::run {

/// The options that describe the file of --arrival.
inline constexpr std::array kTraceOptions{"arrival-as",     "arrival-column", "arrival-unit",
                                          "arrival-time",   "arrival-series", "arrival-where",
                                          "arrival-missing"};

/// The value of --arrival-time or --arrival-series which says that the table has no such column.
inline constexpr const char* kNoColumn = "none";

struct TraceOption {
  std::string name;  ///< One of `kTraceOptions`.
  std::string value;
};

/// What the user says about the file of --arrival. What is absent must have only one reading.
/// A column is identified by its name, or by its number from 1.
struct TraceForm {
  /// The values of --arrival-as, in the same order. From `kRates` on, the file is a series.
  enum class Meaning : std::uint8_t { kTimes, kGaps, kRates, kCounts, kCounter };
  /// What a missing row or an empty cell of a series means.
  enum class Missing : std::uint8_t { kZero, kHold };

  std::optional<Meaning> meaning{};
  std::string column{};  ///< A series may have several, with commas.
  /// The unit of the times or the gaps; the time per which a rate counts; or the length of a row.
  std::optional<std::chrono::nanoseconds> unit{};
  std::string time{};    ///< The column of the times, and perhaps ":" and their unit.
  std::string series{};  ///< The columns that name the series of each row, with commas.
  std::string where{};   ///< "COLUMN=VALUE", or several values with commas.
  std::optional<Missing> missing{};

  /// REQUIRES: the option table accepts the value.
  Result<void> set(const TraceOption& option);

  bool operator==(const TraceForm&) const = default;
};

}  // namespace raftperf::run
