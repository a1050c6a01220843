// SPDX-License-Identifier: Apache-2.0
#include "host/texts.h"

#include <fmt/format.h>
#include <wordexp.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>

#include "base/units.h"

namespace raftperf::cluster {
namespace {

constexpr std::uint64_t kTailBytes = 8192;

/// Bytes of the character at the start of `text`; 0 if it is not UTF-8 or moves the cursor.
std::size_t printable_size(std::string_view text) {
  const auto byte = [&](std::size_t i) { return static_cast<unsigned char>(text[i]); };
  const unsigned char first = byte(0);
  if (first < 0x80) {
    return first >= 0x20 && first != 0x7F ? 1 : 0;
  }
  const std::size_t size = first >= 0xF0 ? 4 : first >= 0xE0 ? 3 : 2;
  if (first < 0xC2 || first > 0xF4 || text.size() < size) {
    return 0;
  }
  std::uint32_t character = first & (0xFFU >> (size + 1));
  for (std::size_t i = 1; i < size; ++i) {
    if ((byte(i) & 0xC0U) != 0x80) {
      return 0;
    }
    character = (character << 6U) | (byte(i) & 0x3FU);
  }
  constexpr std::array<std::uint32_t, 5> kSmallest{0, 0, 0x80, 0x800, 0x10000};
  const bool is_surrogate = character >= 0xD800 && character <= 0xDFFF;
  // C1 controls, and those that turn the direction of writing.
  const bool is_control = character < 0xA0 || (character >= 0x2028 && character <= 0x202E) ||
                          (character >= 0x2066 && character <= 0x2069);
  return character < kSmallest[size] || character > 0x10FFFF || is_surrogate || is_control ? 0
                                                                                           : size;
}

}  // namespace

std::string shell_word(std::string_view text) {
  const auto plain = [](unsigned char c) {
    return std::isalnum(c) != 0 ||
           std::string_view("_-./:=,@%+").find(static_cast<char>(c)) != std::string_view::npos;
  };
  if (!text.empty() && std::ranges::all_of(text, plain)) {
    return std::string(text);
  }
  std::string word = "'";
  for (const char c : text) {
    word += c == '\'' ? std::string("'\\''") : std::string(1, c);
  }
  return word + "'";
}

std::string command_line(const std::vector<std::string>& arguments) {
  std::string line;
  for (const std::string& argument : arguments) {
    line += (line.empty() ? "" : " ") + shell_word(argument);
  }
  return line;
}

Result<std::vector<std::string>> split_words(const std::string& line) {
  wordexp_t expanded{};
  if (::wordexp(line.c_str(), &expanded, WRDE_NOCMD) != 0) {
    return Error{fmt::format("'{}' cannot be split into words; is a quote missing?", line)};
  }
  std::vector<std::string> words(expanded.we_wordv, expanded.we_wordv + expanded.we_wordc);
  ::wordfree(&expanded);
  return words;
}

Settings read_settings(const std::string& text) {
  Settings settings;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    const std::size_t equals = line.find('=');
    if (equals != std::string::npos) {
      settings[line.substr(0, equals)] = line.substr(equals + 1);
    }
  }
  return settings;
}

std::optional<std::uint64_t> whole_number(const nlohmann::json& json, const char* field) {
  const auto found = json.find(field);
  if (found == json.end() || !(found->is_number_unsigned() || found->is_string())) {
    return std::nullopt;
  }
  return found->is_string() ? parse_digits<std::uint64_t>(found->get_ref<const std::string&>())
                            : found->get<std::uint64_t>();
}

std::string last_line(std::string_view text) {
  while (!text.empty() && static_cast<unsigned char>(text.back()) <= ' ') {
    text.remove_suffix(1);
  }
  const std::size_t end = text.rfind('\n');
  return std::string(end == std::string_view::npos ? text : text.substr(end + 1));
}

std::string log_tail(const std::filesystem::path& log, int lines) {
  std::ifstream input(log, std::ios::binary | std::ios::ate);
  if (!input) {
    return "    (no log)";
  }
  const auto size = static_cast<std::uint64_t>(std::max<std::streamoff>(0, input.tellg()));
  input.seekg(static_cast<std::streamoff>(size - std::min(size, kTailBytes)));
  std::vector<std::string> all;
  std::string line;
  while (std::getline(input, line)) {
    all.push_back("    " + line);
  }
  if (all.empty()) {
    return "    (the log is empty)";
  }
  std::string text;
  const auto count = std::min(all.size(), static_cast<std::size_t>(lines));
  for (auto i = all.end() - static_cast<std::ptrdiff_t>(count); i != all.end(); ++i) {
    text += (text.empty() ? "" : "\n") + *i;
  }
  return text;
}

std::optional<ReadyLine> find_ready_line(const std::filesystem::path& log, std::uint64_t offset) {
  std::ifstream input(log, std::ios::binary);
  input.seekg(static_cast<std::streamoff>(offset));
  // A line whose end has yet to be written is the last one.
  for (std::string line; std::getline(input, line) && !input.eof();) {
    if (line.find("ready") == std::string::npos) {
      continue;  // Some servers log in JSON, and much.
    }
    const auto json = nlohmann::json::parse(line, nullptr, false);
    if (json.is_object() && json.value("event", nlohmann::json()) == "ready") {
      const auto notice = json.value("notice", nlohmann::json());
      return ReadyLine{.run_token = whole_number(json, "run_token"),
                       .notice = notice.is_string() ? notice.get<std::string>() : ""};
    }
  }
  return std::nullopt;
}

std::string printable(std::string_view foreign) {
  std::string text;
  while (!foreign.empty()) {
    const std::size_t size = printable_size(foreign);
    text += size == 0 ? std::string_view(" ") : foreign.substr(0, size);
    foreign.remove_prefix(std::max<std::size_t>(1, size));
  }
  return text;
}

std::string beginning_of(std::string_view body) {
  return body.substr(0, 1) == "<" ? "a web page" : printable(body.substr(0, 120));
}

std::string_view value_after(std::string_view text, std::string_view name) {
  const std::size_t at = text.find(name);
  const auto rest = at == std::string_view::npos ? "" : text.substr(at + name.size());
  return rest.substr(0, rest.find_first_of("\r\n"));
}

std::uint64_t number_after(std::string_view text, std::string_view name, int base) {
  return parse_digits<std::uint64_t>(value_after(text, name), base).value_or(0);
}

}  // namespace raftperf::cluster
