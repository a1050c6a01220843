// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "drivers/status_probe.h"

namespace raftperf::cluster {

/// Reads a status document. The error names the first field that is missing or wrong.
Result<NodeStatus> parse_status_document(std::string_view text);

}  // namespace raftperf::cluster
