// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <nlohmann/json.hpp>

#include "host/job.h"

namespace raftperf::cluster {

/// `job` is an entry of a machine's job list, or null.
inline bool node_runs(const Result<Json>& job) {
  return job && job->is_object() && job->value("state", "") == "running";
}

}  // namespace raftperf::cluster
