// SPDX-License-Identifier: Apache-2.0
//
// Dense rounds, in which faults follow and overlap each other without waiting for the cluster.
#pragma once

#include "experiment/random/round_config.h"

namespace raftperf::experiment {

/// A round has few kinds of fault, because one kind can suppress the conditions that a bug needs
/// (Groce et al., "Swarm testing", 2012).
FaultTypes draw_kinds(const FaultTypes& possible, SeededRandom& random);

/// Cycles through the kinds of storage fault, two in a round and in the order of the table.
/// `round_index` counts from 0. REQUIRES: `storage` is not empty.
FaultTypes draw_storage_kinds(const FaultTypes& storage, const FaultTypes& general,
                              std::uint64_t round_index, SeededRandom& random);

/// One episode, whose faults are in the order of their times. `may_pause` allows a pause of the
/// leader, so that a fault at a sync coincides with an election.
Episode draw_dense_schedule(const RoundConfig& config, int nodes, const FaultTypes& kinds,
                            bool may_pause, SeededRandom& random);

}  // namespace raftperf::experiment
