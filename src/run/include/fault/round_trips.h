// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <map>
#include <string_view>
#include <utility>

#include "base/result.h"

namespace raftperf::fault {

/// Two nodes, the lower index first.
using Link = std::pair<int, int>;

inline Link link_between(int a, int b) { return {std::min(a, b), std::max(a, b)}; }

using RoundTrips = std::map<Link, std::chrono::nanoseconds>;

/// Reads --rtt, "0.4ms" or "0.4ms,0-2:30ms", into a value for every pair. A pair that is not named
/// gets the plain value, or 0.
Result<RoundTrips> parse_round_trips(std::string_view text, int nodes);

}  // namespace raftperf::fault
