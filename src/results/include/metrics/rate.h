// SPDX-License-Identifier: Apache-2.0
//
// How a load is offered: the kind of loop, and its rates.
#pragma once

#include <cstdint>

namespace raftperf::load {

enum class LoadMode : std::uint8_t {
  kClosed,  ///< A reply triggers the next operation of its chain.
  kOpen,    ///< The schedule does; replies change nothing about it.
};

/// A rate as an exact decimal: millionths of an operation per second.
struct MicroHertz {
  std::uint64_t count = 0;

  static constexpr std::uint64_t kPerHertz = 1'000'000;
  [[nodiscard]] constexpr double per_second() const noexcept {
    return static_cast<double>(count) / static_cast<double>(kPerHertz);
  }
};

/// A rate that changes steadily, or stays the same.
struct RateChange {
  MicroHertz from;
  MicroHertz to;
};

/// A part of a load that changes, which has results of its own. It begins and ends with intervals
/// of the recorder, so that its histograms can be joined from theirs.
struct LoadStep {
  std::int64_t first = 0;  ///< Index of its first interval.
  std::int64_t end = 0;    ///< Index of the first one after it.
  RateChange rate;         ///< Of recorded instants: their mean rate.
};

}  // namespace raftperf::load
