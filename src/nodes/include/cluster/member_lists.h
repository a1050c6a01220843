// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>

#include "cluster/monitor.h"

namespace raftperf::cluster {

/// A member's id as the system's own logs spell it.
std::string id_text(std::uint64_t member, const StatusSource& source);

/// Logs `kMembersDiffer` and returns false if a member keeps another list than its leader's,
/// although it has applied as much. Blocks for seconds at most. REQUIRES: no change is under way.
bool compare_member_lists(const StatusSource& source, const Monitor& monitor, EventLog& log);

}  // namespace raftperf::cluster
