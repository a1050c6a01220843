// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "experiment/sweep/plan.h"
#include "record/sweep_row.h"

namespace raftperf::sweep {

/// The first point of a sweep, measured again at its end.
struct Drift {
  std::string conditions;
  std::int64_t p50_first_ns = 0;
  std::int64_t p50_last_ns = 0;

  /// (last - first) / first.
  [[nodiscard]] double change() const noexcept;
};

/// None if the order does not end where it began, or one of the two has no p50.
std::optional<Drift> find_drift(const std::vector<Point>& points,
                                const std::vector<analysis::SweepRow>& rows);

/// One line for a person: differences between systems smaller than this mean nothing.
std::string to_text(const Drift& drift);

}  // namespace raftperf::sweep
