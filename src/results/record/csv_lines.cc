// SPDX-License-Identifier: Apache-2.0
#include "record/csv_lines.h"

#include <algorithm>

namespace raftperf::analysis {

CsvLines::CsvLines(std::string_view text, std::size_t first_line)
    : text_(text), number_(first_line) {
  const std::size_t begin = std::min(text.find_first_not_of("\r\n"), text.size());
  const std::string_view line = text.substr(begin, text.find('\n', begin) - begin);
  const auto count = [line](char c) { return std::count(line.begin(), line.end(), c); };
  for (const char other : {';', '\t', '|'}) {
    separator_ = count(other) > count(separator_) ? other : separator_;
  }
}

std::optional<CsvLine> CsvLines::next() {
  while (at_ < text_.size()) {
    CsvLine line{.cells = {""}, .number = number_};
    if (!split(line)) {
      return std::nullopt;
    }
    whole_ = at_;
    if (std::any_of(line.cells.begin(), line.cells.end(), [](const std::string& cell) {
          return cell.find_first_not_of(" \t") != std::string::npos;
        })) {
      return line;
    }
  }
  return std::nullopt;
}

bool CsvLines::split(CsvLine& line) {
  bool quotes = false;
  for (; at_ < text_.size(); ++at_) {
    const char c = text_[at_];
    number_ += c == '\n' ? 1 : 0;
    if (quotes) {
      const bool doubled = c == '"' && text_.substr(at_ + 1, 1) == "\"";
      quotes = c != '"' || doubled;
      if (quotes) {
        line.cells.back() += c;
      }
      at_ += doubled ? 1 : 0;
    } else if (c == '"' && (line.cells.back().empty() || line.cells.back() == " ")) {
      line.cells.back().clear();
      quotes = true;
    } else if (c == separator_ && line.cells.size() <= kCsvColumnsMax) {
      line.cells.emplace_back();
    } else if (c == '\n') {
      ++at_;
      return true;
    } else if (c != '\r' || text_.substr(at_ + 1, 1) != "\n") {
      line.cells.back() += c;
    }
  }
  return false;
}

}  // namespace raftperf::analysis
