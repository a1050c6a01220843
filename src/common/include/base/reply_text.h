// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "base/printable.h"

namespace raftperf::cluster {

/// A field that is a whole number from 0, as such or as decimal text; nothing if it is neither.
std::optional<std::uint64_t> whole_number(const nlohmann::json& json, const char* field);

/// The beginning of an answer, printable. The beginning of a web page would tell nobody anything.
std::string beginning_of(std::string_view body);

/// The rest of the line after `name`; empty if there is none.
std::string_view value_after(std::string_view text, std::string_view name);

/// The same as a number; 0 if it is none.
std::uint64_t number_after(std::string_view text, std::string_view name, int base = 10);

}  // namespace raftperf::cluster
