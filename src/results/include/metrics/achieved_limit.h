// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cmath>

#include "metrics/judgement.h"

namespace raftperf::load {

/// The share of the scheduled rate below which a load was not sustained. In a small run the few
/// operations in flight at its end weigh heavily, so only a shortfall of 4 * sqrt(n) of them
/// counts.
inline double achieved_share_min(double scheduled) noexcept {
  return scheduled >= static_cast<double>(kAchievedJudgedFrom)
             ? kAchievedShareMin
             : 1 - 4 / std::sqrt(std::max(scheduled, 16.0));
}

}  // namespace raftperf::load
