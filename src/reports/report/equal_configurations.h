// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "report/inputs.h"

namespace raftperf::report {

/// Passing a default explicitly makes no other configuration. Runs whose records show the same
/// settings in force get one `variant`: the one that says most. The two sides of `ab` stay apart.
void unify_variants(Inputs& inputs);

}  // namespace raftperf::report
