// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <nlohmann/json_fwd.hpp>
#include <string_view>

#include "base/result.h"

namespace raftperf {

/// Parses decoded text with limits on nesting and object size. An error names the line.
Result<nlohmann::ordered_json> parse_json_input(std::string_view text);

/// `read_text_file`, then `parse_json_input`. An error starts with the path.
Result<nlohmann::ordered_json> read_json_file(const std::filesystem::path& path);

}  // namespace raftperf
