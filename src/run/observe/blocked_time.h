// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <istream>

#include "record/folded_stacks.h"

namespace raftperf::observe {

/// The nanoseconds for which threads were blocked, by stack. `script` is the output of `perf
/// script` with every context switch and the stacks of some. A thread's time is divided among its
/// stacks as that of its sampled switches is. If the recording was cut short, `window` is the
/// length to which it is scaled; otherwise it is 0.
record::FoldedStacks fold_blocked_time(std::istream& script, std::chrono::nanoseconds window);

}  // namespace raftperf::observe
