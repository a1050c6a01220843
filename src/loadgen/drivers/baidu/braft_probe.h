// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "drivers/status_probe.h"

namespace raftperf::cluster {

/// Probes that read the status document, or braft's own page where there is none.
Result<Probes> make_braft_probes(const StatusSource& source, const Endpoints& endpoints);

/// Reads braft's page: role and term of the first group on it, and what that has applied.
Result<NodeStatus> parse_braft_page(std::string_view text);

}  // namespace raftperf::cluster
