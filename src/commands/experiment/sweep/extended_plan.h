// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

#include "experiment/sweep/plan.h"

namespace raftperf::sweep {

/// One system's settings in a plan that extends another, in the order of the table of options.
/// `own` replaces what is `inherited`, except that each value of its `set` keeps the other knobs.
/// What belongs to the other kind of loop is not inherited.
std::vector<Setting> extended(const std::vector<Setting>& inherited, std::vector<Setting> own);

}  // namespace raftperf::sweep
