// SPDX-License-Identifier: Apache-2.0
//
// A round with almost no load. It finds a follower that restarts, acknowledges an entry that it has
// only read from the page cache, and then loses power. Under load, the sync of the next entry would
// store that one too.
#pragma once

#include <chrono>
#include <string_view>
#include <vector>

#include "experiment/random/round_config.h"

namespace raftperf::experiment {

/// The class of bugs that randomized fault testing misses without such a round.
inline constexpr std::string_view kIdleRoundTests = "missing syncs at a restart";

/// The time between two writes, of which the first is sent at the start of the window.
std::chrono::milliseconds idle_write_interval(const RoundConfig& config);

/// One episode for that load; none if the faults, the size or the window do not allow it.
std::vector<Episode> draw_idle_schedule(const FaultTypes& possible, const RoundConfig& config,
                                        int nodes, SeededRandom& random);

}  // namespace raftperf::experiment
