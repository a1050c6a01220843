// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace raftperf::run {

/// What the user says about the file of --arrival. What is absent must have only one reading.
/// A column is given by its name, or by its number from 1.
struct TraceForm {
  /// In the order of --arrival-as. From `kRates` on, the file is a series.
  enum class Meaning : std::uint8_t { kTimes, kGaps, kRates, kCounts, kCounter };

  std::optional<Meaning> meaning{};
  std::string column{};  ///< A series may have several, with commas.
  /// Of the times or the gaps; the time per which a rate counts; or the length of a row.
  std::optional<std::chrono::nanoseconds> unit{};
  std::string time{};    ///< Of a series: the column of its times, and perhaps ":" and their unit.
  std::string series{};  ///< The column that names the series of each row.
};

}  // namespace raftperf::run
