// SPDX-License-Identifier: Apache-2.0
#include "base/escape.h"

#include <algorithm>
#include <cctype>

namespace raftperf {
namespace {

bool is_one_of(char c, std::string_view set) { return set.find(c) != std::string_view::npos; }

bool is_alphanumeric(char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; }

char printable(char c) {
  if (is_one_of(c, "\t\r\n")) {
    return ' ';
  }
  return static_cast<unsigned char>(c) < 0x20 || c == 0x7F ? '?' : c;
}

/// The position of the character that would start a heading or a list item; npos if none would.
std::size_t block_marker(std::string_view line) {
  const std::size_t first = line.find_first_not_of(' ');
  const std::size_t at = line.find_first_not_of("0123456789", first);
  if (at == std::string_view::npos) {
    return at;
  }
  const bool is_item =
      is_one_of(line[at], at == first ? "+-" : ".)") && line.substr(at + 1).starts_with(' ');
  return is_item || line[at] == '#' ? at : std::string_view::npos;
}

/// Skips leading apostrophes so that guarding is reversible.
bool is_formula(std::string_view text) {
  const std::size_t first = text.find_first_not_of("' \t\r\n");
  return first != std::string_view::npos && is_one_of(text[first], "=+-@");
}

}  // namespace

std::string printable_text(std::string_view text) {
  std::string line;
  line.reserve(text.size());
  for (std::size_t i = 0; i < text.size(); ++i) {
    // U+0080 to U+009F are controls too: a terminal takes U+009B for ESC [.
    const bool is_c1 = text[i] == '\xC2' && i + 1 < text.size() &&
                       (static_cast<unsigned char>(text[i + 1]) & 0xE0U) == 0x80;
    line += is_c1 ? '?' : printable(text[i]);
    i += is_c1 ? 1 : 0;
  }
  return line;
}

std::string markdown_text(std::string_view text) {
  const std::string line = printable_text(text);
  const std::size_t marker = block_marker(line);
  std::string escaped;
  for (std::size_t i = 0; i < line.size(); ++i) {
    // An underscore inside a word, as in max_inflight, is never emphasis.
    const bool in_word = i > 0 && is_alphanumeric(line[i - 1]) && is_alphanumeric(line[i + 1]);
    if (i == marker || is_one_of(line[i], "\\`*[]<>&|~$") || (line[i] == '_' && !in_word)) {
      escaped += '\\';
    }
    escaped += line[i];
  }
  return escaped;
}

std::string markdown_code_block(std::string_view lines) {
  std::string body;
  std::size_t longest = 2;
  std::size_t backticks = 0;
  for (const char c : lines) {
    backticks = c == '`' ? backticks + 1 : 0;
    longest = std::max(longest, backticks);
    body += c == '\n' ? c : printable(c);
  }
  const std::string fence = std::string(longest + 1, '`') + '\n';
  return fence + body + (body.ends_with('\n') ? "" : "\n") + fence;
}

std::string guard_formula(std::string_view text) {
  return std::string(is_formula(text) ? "'" : "").append(text);
}

std::string_view unguard_formula(std::string_view cell) {
  return cell.starts_with('\'') && is_formula(cell) ? cell.substr(1) : cell;
}

std::string csv_field(std::string_view text) {
  // Semicolons and tabs too: some locales split on them, which would expose an unguarded formula.
  if (text.find_first_of(",;\t\"\r\n") == std::string_view::npos) {
    return std::string(text);
  }
  std::string field = "\"";
  for (const char c : text) {
    field.append(c == '"' ? 2 : 1, c);
  }
  return field + '"';
}

}  // namespace raftperf
