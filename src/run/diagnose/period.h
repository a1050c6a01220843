// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <vector>

#include "diagnose/spans.h"

namespace raftperf::diagnose {

/// The distance at which stalls recur through most of `range`, in the unit of the spans: seconds or
/// operations. It takes three stalls. Unrelated ones, a few missing ones, and nodes that stall one
/// after the other do not change it. REQUIRES: `stalls` is in order.
std::optional<double> find_period(const std::vector<Span>& stalls, Span range);

}  // namespace raftperf::diagnose
