// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "base/result.h"

namespace raftperf::cluster {

/// Whether the file is a compiled program or library.
bool is_elf(const std::filesystem::path& file);

/// The loader and the libraries that `program` gets with these additional environment variables;
/// none for a script or a static program. An error names a library that is missing.
Result<std::vector<std::filesystem::path>> shared_libraries(
    const std::filesystem::path& program,
    const std::map<std::string, std::string>& environment = {});

}  // namespace raftperf::cluster
