// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "experiment/random/random_round.h"

namespace raftperf::experiment {

/// Gives some episodes one more fault, which follows an event that the episode is likely to cause.
/// It hits the new leader, or the node that has restarted or installed a snapshot.
void add_triggered_faults(const FaultTypes& possible, const RoundConfig& config, RandomRound& round,
                          SeededRandom& random);

}  // namespace raftperf::experiment
