// SPDX-License-Identifier: Apache-2.0
#include "report/wrapping.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/escape.h"
#include "report/terminal.h"

namespace raftperf::report {

void append_wrapped(std::string& text, std::size_t& column, std::string_view part,
                    std::size_t indent) {
  const std::string shown = printable_text(part);  // It may quote a stored result.
  part = shown;
  while (!part.empty()) {
    const std::size_t length = std::min(part.find(' ', 1), part.size());
    if (column + length > kColumns && column > indent) {
      text += "\n" + std::string(indent, ' ');
      column = indent;
      part.remove_prefix(part.front() == ' ' ? 1 : 0);
      continue;
    }
    text += part.substr(0, length);
    column += length;
    part.remove_prefix(length);
  }
}

std::string line(std::string_view label, const std::vector<std::string>& parts) {
  std::string text = fmt::format("{:<{}} ", printable_text(label), kIndent - 1);
  std::size_t column = text.size();
  bool first = true;
  for (const std::string& part : parts) {
    if (!first && column + 3 + part.size() > kColumns) {
      text += "\n" + std::string(kIndent, ' ');
      column = kIndent;
    } else if (!first) {
      text += "   ";
      column += 3;
    }
    append_wrapped(text, column, part, kIndent);
    first = false;
  }
  return text + "\n";
}

std::string wrapped(std::string_view text, std::size_t indent) {
  std::string lines;
  std::size_t column = 0;
  append_wrapped(lines, column, text, indent);
  return lines;
}

}  // namespace raftperf::report
