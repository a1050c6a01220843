// SPDX-License-Identifier: Apache-2.0
//
// What the nodes did in a start that failed.
#pragma once

#include <string>
#include <vector>

#include "host/node_exit.h"

namespace raftperf::cluster {

/// Only of a start in which the nodes had all that they need: their machines, programs and ports.
struct FailedStart {
  struct Exit {
    int node = 0;
    std::string how;  ///< "exited with status 2"
    NodeExit exit;
  };

  std::vector<Exit> exits;        ///< Empty: all nodes ran, but did not become ready in time.
  std::vector<std::string> logs;  ///< Of each node, without the credentials of its knobs.
};

}  // namespace raftperf::cluster
