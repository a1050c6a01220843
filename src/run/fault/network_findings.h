// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

#include "metrics/judgement.h"
#include "record/fault_record.h"

namespace raftperf::fault {

/// Findings where the emulated network was not the one requested.
std::vector<load::Finding> network_findings(const record::NetworkRecord& network);

}  // namespace raftperf::fault
