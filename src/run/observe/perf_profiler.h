// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "observe/profiler.h"

namespace raftperf::observe {

/// An error, with the fix, if perf is missing or this user may not sample their own processes.
Result<void> check_perf();

Result<std::unique_ptr<Profiler>> attach_perf(const ProfilerOptions& options);

}  // namespace raftperf::observe
