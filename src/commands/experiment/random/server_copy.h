// SPDX-License-Identifier: Apache-2.0
//
// Copies of the user's own server in a finding's directory, with which its repeat.toml works on
// another machine. They lie below files/, under their absolute paths, so relative paths between
// them still hold.
#pragma once

#include <filesystem>
#include <string>

#include "plan/plan.h"

namespace raftperf::experiment {

/// Copies the system definitions that are not shipped, without credentials, and the executable and
/// the files that the user built.
Result<void> copy_server(const run::Plan& plan, const std::string& system,
                         const std::filesystem::path& directory);

/// The copy beside `config_file` if `path` is absolute and missing on this machine; else `path`.
std::string original_or_copy(const std::string& path, const std::filesystem::path& config_file);

}  // namespace raftperf::experiment
