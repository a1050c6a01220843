// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "report/inputs.h"

namespace raftperf::report {

/// A default that was typed makes no other set-up. Where their records show that the same was in
/// force, runs get one `variant`: the one that says most. The two sides of `ab` stay apart.
void unify_variants(Inputs& inputs);

}  // namespace raftperf::report
