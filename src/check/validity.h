// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "load/judgement.h"

namespace raftperf::load {

/// Every limit is docs/MEASUREMENT.md's, section "Judgements".
RigJudgement judge_rig(const Summary& summary, const Surroundings& surroundings);

}  // namespace raftperf::load
