// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "systems/braft/server/groups.h"

namespace raftperf::braft_server {

/// Adds what the server answers, all of it on one port: the calls that are measured
/// (atomic.proto), and the status document with its companions (docs/ADDING_A_SYSTEM.md).
/// `replica` outlives the server. False if brpc refuses; its log lines say why.
bool add_services(brpc::Server& server, Groups& groups, const Options& options);

}  // namespace raftperf::braft_server
