// SPDX-License-Identifier: Apache-2.0
//
// A system definition that `extends` another states only what differs from it.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "base/result.h"
#include "config/toml_reader.h"

namespace raftperf::cluster {

/// The file that `extends` names: a shipped system below `root`, or a path that starts at the
/// directory of `chain.back()`. `chain` has the files that have led here, and may not come round.
Result<std::filesystem::path> find_base(const toml::node& extends,
                                        const std::vector<std::filesystem::path>& chain,
                                        const std::filesystem::path& root);

/// Adds to `own` every key of `base` that it lacks, table by table, except the name. In what it
/// inherits, `{system}` becomes `placeholder`.
void inherit(toml::table& own, toml::table base, const std::string& placeholder);

}  // namespace raftperf::cluster
