// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "host/job.h"

namespace raftperf::cluster {

/// Does what another raftperf, or this one, asks of this machine.
Result<Json> answer(const Jobs& jobs, const std::string& verb, const Json& request,
                    const Interrupted& interrupted);

}  // namespace raftperf::cluster
