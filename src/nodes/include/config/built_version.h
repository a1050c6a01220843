// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <string>

#include "config/system_descriptor.h"

namespace raftperf::cluster {

/// The first line of the file `EXECUTABLE.version`, which a build writes where the version depends
/// on the machine's libraries. Without that file, the version in the system definition.
std::string built_version(const SystemDescriptor& system, const std::filesystem::path& build);

}  // namespace raftperf::cluster
