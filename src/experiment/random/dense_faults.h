// SPDX-License-Identifier: Apache-2.0
//
// Dense rounds, in which faults follow and overlap each other without waiting for the cluster.
#pragma once

#include "experiment/random/repertoire.h"

namespace raftperf::experiment {

/// A round has few kinds of fault, because one kind can suppress the conditions that a bug needs
/// (Groce et al., "Swarm testing", 2012).
Entries draw_kinds(const Entries& possible, Dice& dice);

/// The kinds of storage fault take turns, two in a round and in the order of the table. `turn`
/// counts from 0. REQUIRES: `storage` is not empty.
Entries draw_storage_kinds(const Entries& storage, const Entries& general, std::uint64_t turn,
                           Dice& dice);

/// One episode, whose faults are in the order of their times. `may_pause` allows a pause of the
/// leader, so that a fault at a sync meets an election.
Episode draw_dense_schedule(const Repertoire& repertoire, int nodes, const Entries& kinds,
                            bool may_pause, Dice& dice);

}  // namespace raftperf::experiment
