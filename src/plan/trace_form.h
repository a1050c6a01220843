// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace raftperf::run {

/// What the user says about the file of --arrival. What is absent must have only one reading.
struct TraceForm {
  enum class Meaning : std::uint8_t { kTimes, kGaps, kRates };

  std::optional<Meaning> meaning{};
  std::string column{};  ///< Its name, or its number from 1.
  /// Of the times or the gaps; for rates, the time per which they count.
  std::optional<std::chrono::nanoseconds> unit{};
};

}  // namespace raftperf::run
