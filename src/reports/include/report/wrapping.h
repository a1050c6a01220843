// SPDX-License-Identifier: Apache-2.0
//
// The labelled lines of a summary.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace raftperf::report {

inline constexpr std::size_t kColumns = 80;

inline constexpr std::size_t kIndent = 12;

/// Appends `part` at `column`, broken between words where it does not fit into 80 columns.
void append_wrapped(std::string& text, std::size_t& column, std::string_view part,
                    std::size_t indent);

/// A label and its text, wrapped at 80 columns between the text's parts.
std::string line(std::string_view label, const std::vector<std::string>& parts);

}  // namespace raftperf::report
