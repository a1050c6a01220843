// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <vector>

#include "analysis/shift.h"

namespace raftperf::analysis {

/// The differences b - a of all pairs of values within each point, in rising order. They are not
/// stored: memory and the time of a look-up are linear in the number of values.
class PairDifferences {
 public:
  /// REQUIRES: finite values.
  explicit PairDifferences(std::vector<Samples> points);

  [[nodiscard]] std::size_t size() const noexcept { return size_; }
  [[nodiscard]] bool empty() const noexcept { return size_ == 0; }
  /// REQUIRES: rank < size().
  [[nodiscard]] double at(std::size_t rank) const;
  /// REQUIRES: size() > 0.
  [[nodiscard]] double median() const;

 private:
  [[nodiscard]] std::size_t count_up_to(double limit) const;

  std::vector<Samples> points_;  ///< Each side is sorted.
  std::size_t size_ = 0;
};

}  // namespace raftperf::analysis
