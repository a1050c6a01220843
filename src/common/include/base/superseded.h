// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>

#include "base/result.h"

namespace raftperf {

/// Holds what a sweep would otherwise overwrite. Reports on the sweep skip it.
inline constexpr const char* kSupersededFolder = "superseded";

/// The first unused `superseded/N-NAME` beside `path`. Creates the `superseded` folder.
Result<std::filesystem::path> superseded_path(const std::filesystem::path& path);

/// Moves a file, link or folder to its `superseded_path`, if it exists.
Result<void> supersede(const std::filesystem::path& path);

}  // namespace raftperf
