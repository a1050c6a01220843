// SPDX-License-Identifier: Apache-2.0
//
// A Document for a terminal of 80 columns, or as Markdown for a pull request. Neither has charts.
#pragma once

#include <cstdint>
#include <string>

#include "conclude/conclusion.h"
#include "report/document.h"

namespace raftperf::report {

enum class Format : std::uint8_t { kText, kMarkdown };

/// What a command prints: its conclusion, and these sections.
Document concluding(const conclude::Conclusion& conclusion, std::vector<Section> sections = {});

std::string printed(const Document& document, Format format = Format::kText,
                    Detail detail = Detail::kFull);
std::string printed(const Blocks& blocks, Format format = Format::kText,
                    Detail detail = Detail::kFull);

/// The sections of a whole report that have tables or fields, as text. Their explanations are part
/// of the full detail.
std::string text_page(const Document& document, Detail detail = Detail::kSummary);

}  // namespace raftperf::report
