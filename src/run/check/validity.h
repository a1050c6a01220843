// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "metrics/judgement.h"

namespace raftperf::load {

/// docs/MEASUREMENT.md, "Verdicts", says what the verdicts mean.
RigJudgement judge_rig(const Summary& summary, const Surroundings& surroundings);

}  // namespace raftperf::load
