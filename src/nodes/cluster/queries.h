// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "host/job.h"

namespace raftperf::cluster {

/// Whether `verb` is one of the requests to a machine that concern a whole cluster:
///
///   look      asks a cluster's nodes for their state, as seen from this machine
///   await     waits until all nodes answer and have committed a write: {committed, problem}
///   transfer  moves the leader
bool is_cluster_query(const std::string& verb);

Result<Json> answer_cluster_query(const std::string& verb, const Json& request,
                                  const Interrupted& interrupted);

}  // namespace raftperf::cluster
