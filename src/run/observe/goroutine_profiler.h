// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>

#include "observe/profiler.h"

namespace raftperf::observe {

/// The wall-clock profile that a program offers at a socket, as those on wire/go do. Null if none
/// of the processes does.
std::unique_ptr<Profiler> attach_to_goroutines(const ProfilerOptions& options);

}  // namespace raftperf::observe
