// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "load/judgement.h"

namespace raftperf::load {

/// What kept a cluster from doing more, or more quickly.
struct Bottleneck {
  std::string_view code;  ///< client, thread, cores, disk, or none: the cluster waited.
  std::string detail;     ///< For a person: a sentence without its full stop.
};

/// Looks at the client and the leader; where no node led all the time, at the node with the busiest
/// thread. Nothing where no node can be seen, or where what happened to the cluster explains more
/// than any load. It says something about a load that was not carried, or not fast enough.
std::optional<Bottleneck> find_bottleneck(const Summary& summary, const Surroundings& surroundings);

}  // namespace raftperf::load
