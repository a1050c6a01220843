// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace raftperf {

/// The one number that a list with commas may have been meant as: "12500" for "12,500", and "1.5k"
/// for "1,5k". None for a list that has no such reading.
std::optional<std::string> as_one_number(std::string_view list);

}  // namespace raftperf
