// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace raftperf::analysis {

inline constexpr std::size_t kCsvColumnsMax = 1024;

struct CsvLine {
  /// At most `kCsvColumnsMax` + 1: the last one then holds the rest of the line.
  std::vector<std::string> cells;
  std::size_t number = 0;  ///< In the file, from 1: where it starts.
};

/// Splits a CSV (RFC 4180) into lines of cells. A newline inside quotes belongs to its cell.
/// Blank lines are skipped, and so is a last line without a newline.
class CsvLines {
 public:
  /// The text must outlive it. The separator is whichever of comma, semicolon, tab and bar is most
  /// frequent in the first line, whose number in the file is `first_line`.
  explicit CsvLines(std::string_view text, std::size_t first_line = 1);

  std::optional<CsvLine> next();

  void set_separator(char separator) noexcept { separator_ = separator; }
  [[nodiscard]] char separator() const noexcept { return separator_; }

  /// What follows the last whole line.
  [[nodiscard]] std::string_view rest() const noexcept { return text_.substr(whole_); }

 private:
  /// False if the text ends before the line does.
  bool split(CsvLine& line);

  std::string_view text_;
  std::size_t at_ = 0;
  std::size_t whole_ = 0;
  std::size_t number_;
  char separator_ = ',';
};

}  // namespace raftperf::analysis
