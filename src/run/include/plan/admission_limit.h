// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>

#include "plan/plan.h"

namespace raftperf::run {

/// The number of requests in flight above which the nodes that the plan starts reply busy.
std::optional<std::uint64_t> admission_limit(const Plan& plan);

/// Raises the default limit to the clients of a closed loop, which bounds its own queue.
void admit_all_clients(Plan& plan);

/// Raises the default in-flight limit of an open loop with faults, so that every operation can wait
/// through an outage until it times out. A limit that the user or the system definition chose
/// stays, and so does that of a protocol which needs a connection for each operation. If the
/// started nodes have the knob `connection_limit`, the definition's limit is only for clusters that
/// run already.
void make_room_for_outages(Plan& plan);

}  // namespace raftperf::run
