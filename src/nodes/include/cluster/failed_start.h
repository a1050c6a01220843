// SPDX-License-Identifier: Apache-2.0
//
// What the nodes did in a start or a stop that failed.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "events/node_exit.h"

namespace raftperf::cluster {

/// Describes only a start in which the nodes had all that they need: machines, programs and ports.
struct FailedStart {
  std::vector<NodeEnding> exits;  ///< Empty: all nodes ran, but did not become ready in time.
  std::vector<std::string> logs;  ///< Each node's log, without the credentials of its knobs.
};

/// The nodes that crashed after the SIGTERM which was to end them.
struct FailedStop {
  std::vector<NodeEnding> exits{};
  std::map<int, std::string> logs{};  ///< The end of each one's log, not redacted.
};

}  // namespace raftperf::cluster
