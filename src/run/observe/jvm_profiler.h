// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "observe/profiler.h"

namespace raftperf::observe {

bool is_jvm(pid_t process);

/// An error, with the fix, if async-profiler or jattach, which loads it, is missing. The library is
/// taken from `build`, or from an installation whose `asprof` is in the PATH.
Result<void> check_jvm_profiler(const std::filesystem::path& build);

Result<std::unique_ptr<Profiler>> attach_to_jvm(pid_t jvm, const ProfilerOptions& options);

}  // namespace raftperf::observe
