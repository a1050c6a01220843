// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <vector>

#include "experiment/random/random_round.h"

namespace raftperf::experiment {

/// The milliseconds that the round's faults take, without the recoveries.
std::int64_t length_of(const RandomRound& round);

/// The parts of a round that lie closest to its failure: that episode once, or in a dense round the
/// nearest fault and the nearest three. `episode` and `failure_s` are as in `Symptom`.
std::vector<RandomRound> parts_near_failure(const RandomRound& round, int episode, double failure_s,
                                            const RoundConfig& config);

/// Parts of a round that may still show its failure, the most promising first: fewer episodes, then
/// fewer faults, then an earlier start and shorter faults.
std::vector<RandomRound> shorter_rounds(const RandomRound& round, const RoundConfig& config);

}  // namespace raftperf::experiment
