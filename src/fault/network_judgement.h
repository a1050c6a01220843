// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "load/judgement.h"
#include "record/fault_record.h"

namespace raftperf::fault {

/// Adds findings where the emulated network was not the one requested. docs/FAULTS.md has the
/// limits.
void judge_network(const record::NetworkRecord& network, load::RigJudgement& rig);

}  // namespace raftperf::fault
