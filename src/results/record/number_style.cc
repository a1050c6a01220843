// SPDX-License-Identifier: Apache-2.0
#include "record/number_style.h"

#include <algorithm>

namespace raftperf::analysis {
namespace {

bool has(std::string_view text, char c) { return text.find(c) != std::string_view::npos; }

/// Whether these are digits in groups of three, as in 12,345,678.
bool is_grouped(std::string_view digits, char mark) {
  if (digits.size() < 5 || digits.size() % 4 == 0 || digits.front() == '0') {
    return false;
  }
  for (std::size_t i = 0; i < digits.size(); ++i) {
    const char c = digits[i];
    if ((digits.size() - i) % 4 == 0 ? c != mark : c < '0' || c > '9') {
      return false;
    }
  }
  return true;
}

/// Spaces and apostrophes between groups of three digits have no other reading.
std::string without_group_spaces(std::string_view number) {
  std::string plain(number);
  for (const std::string_view mark : {"\u00A0", "\u202F", "\u2009", "\u2019", "'"}) {
    for (std::size_t at = plain.find(mark); at != std::string::npos; at = plain.find(mark, at)) {
      plain.replace(at, mark.size(), " ");
    }
  }
  const std::size_t fraction = plain.find_first_of(".,");
  if (!is_grouped(std::string_view(plain).substr(0, fraction), ' ') ||
      plain.find(' ', fraction) != std::string::npos) {
    return std::string(number);
  }
  std::erase(plain, ' ');
  return plain;
}

}  // namespace

void NumberStyle::observe(std::string_view cell) {
  const std::string text = without_group_spaces(cell);
  const std::string_view number = text;
  if (!has(number, ',')) {
    decimal_point_ |= has(number, '.') && !is_grouped(number, '.');
  } else if (!is_grouped(number.substr(0, number.find('.')), ',')) {
    decimal_comma_ = true;
  } else if (number.size() > number.find(',') + 4) {
    thousands_comma_ = decimal_point_ = true;
  }
}

std::optional<std::string> NumberStyle::normalize(std::string_view cell) const {
  const std::string text = without_group_spaces(cell);
  const std::string_view number = text;
  std::string plain(number);
  if (!has(number, ',')) {
    const bool may_group = !comma_separated_ && !decimal_point_ && is_grouped(number, '.');
    return may_group || (decimal_comma_ && has(number, '.')) ? std::nullopt : std::optional(plain);
  }
  if (decimal_comma_ == thousands_comma_) {
    return std::nullopt;
  }
  if (thousands_comma_) {
    std::erase(plain, ',');
    return plain;
  }
  if (has(number, '.') && !is_grouped(number.substr(0, number.find(',')), '.')) {
    return std::nullopt;
  }
  std::erase(plain, '.');
  std::replace(plain.begin(), plain.end(), ',', '.');
  return plain;
}

}  // namespace raftperf::analysis
