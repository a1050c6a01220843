// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <string>

#include "config/system_descriptor.h"

namespace raftperf::cluster {

/// One checksum of what a node runs: the executable, the description's `files`, and the script or
/// archive that an interpreter is given. Empty if that is not built, or each node of a fleet has
/// its own copy. Not thread-safe.
std::string server_checksum(const SystemDescriptor& system, const std::filesystem::path& build,
                            bool is_on_fleet);

}  // namespace raftperf::cluster
