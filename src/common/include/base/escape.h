// SPDX-License-Identifier: Apache-2.0
//
// Keeps user text from being interpreted by a terminal, a Markdown renderer or a spreadsheet.
#pragma once

#include <string>
#include <string_view>

namespace raftperf {

/// One printable line: line breaks and tabs become spaces, other control characters become '?'.
std::string printable_text(std::string_view text);

/// `printable_text` with Markdown and HTML syntax escaped. `to_markdown(Table)` does this itself.
std::string markdown_text(std::string_view text);

/// A fenced code block that `lines` cannot end early.
std::string markdown_code_block(std::string_view lines);

/// Prefixes an apostrophe if a spreadsheet would evaluate the text as a formula.
std::string guard_formula(std::string_view text);

/// The inverse of `guard_formula`.
std::string_view unguard_formula(std::string_view cell);

/// An RFC 4180 field, quoted if necessary.
std::string csv_field(std::string_view text);

}  // namespace raftperf
