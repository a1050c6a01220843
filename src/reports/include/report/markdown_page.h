// SPDX-License-Identifier: Apache-2.0
//
// A whole report as a Markdown file, with links to its charts.
#pragma once

#include <filesystem>
#include <string>

#include "report/document.h"

namespace raftperf::report {

/// `charts` is the directory of the figures' files, as seen from the page. Each of the document's
/// `others` becomes a section, and its own sections follow them.
/// REQUIRES: `name_figures` has named the figures.
std::string markdown_page(const Document& document, const std::filesystem::path& charts);

/// The first line of every such file.
inline constexpr std::string_view kMarkdownMark = "<!-- A report of raftperf -->\n";

}  // namespace raftperf::report
