// SPDX-License-Identifier: Apache-2.0
//
// The stall that a headline names as its reason, in the words of that stall's cause.
#pragma once

#include <string>

#include "analysis/target.h"
#include "record/run_record.h"

namespace raftperf::report {

/// ", because requests stall for 34 ms every 1.7 s (all nodes, at a snapshot)". Empty unless the
/// limit would have been met without stalls.
std::string deciding_stall(const record::RunRecord& record, const analysis::Failure& miss);

/// The clause of `deciding_stall` for a load that was not sustained, without the comma. Empty
/// unless stalls are the run's bottleneck.
std::string because_of_stalls(const record::RunRecord& record);

}  // namespace raftperf::report
