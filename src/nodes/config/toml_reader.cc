// SPDX-License-Identifier: Apache-2.0
//
// The library's code is compiled here, once: as a header alone it would be compiled with every
// file that reads TOML.
#define TOML_IMPLEMENTATION
#include "config/toml_reader.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/nearest.h"
#include "base/text_input.h"
#include "base/units.h"

namespace raftperf {
namespace {

Error parse_mistake(const std::string& name, const toml::parse_error& error) {
  const auto line = error.source().begin.line;
  return Error::invalid(line > 0 ? fmt::format("{}:{}: {}", name, line, error.description())
                                 : fmt::format("{}: {}", name, error.description()));
}

/// As a server's option has it.
std::optional<std::string> scalar_text(const toml::node& node) {
  return toml_text(node, "true", "false");
}

/// The last byte of the string that starts at `begin`, in any of TOML's four quoting styles.
std::size_t end_of_string(std::string_view text, std::size_t begin) {
  const char quote = text[begin];
  const std::string delimiter(text.substr(begin, 3) == std::string(3, quote) ? 3 : 1, quote);
  for (std::size_t i = begin + delimiter.size(); i < text.size(); ++i) {
    if (text.substr(i).starts_with(delimiter)) {
      return std::min(text.find_first_not_of(quote, i), text.size()) - 1;
    }
    i += quote == '"' && text[i] == '\\' ? 1U : 0U;
  }
  return text.size();
}

/// toml++ does not limit the parts of a dotted key, and overflows the stack on a long one.
Result<void> check_nesting(std::string_view text) {
  std::size_t brackets = 0;
  std::size_t key_parts = 1;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (c == '"' || c == '\'') {
      i = end_of_string(text, i);
    } else if (c == '#') {
      i = std::min(text.find('\n', i), text.size()) - 1;
    } else if (c == '[' || c == '{') {
      ++brackets;
    } else if ((c == ']' || c == '}') && brackets > 0) {
      --brackets;
    } else if (c == '.') {
      ++key_parts;
    } else if (c == '=' || c == ',' || c == '\n') {
      key_parts = 1;
    }
    if (std::max(brackets, key_parts) > kNestingMax) {
      return Error::invalid("line {}: nested deeper than the limit of {} levels",
                            line_number_at(text, i), kNestingMax);
    }
  }
  return {};
}

Result<std::string> checked_text(std::string_view bytes) {
  TRY_ASSIGN(std::string text, decode_text(std::string(bytes), kConfigLimits));
  TRY(check_utf8(text));
  TRY(check_nesting(text));
  return text;
}

}  // namespace

Result<toml::table> read_toml(const std::filesystem::path& file, const std::string& name) {
  if (std::error_code ignored; std::filesystem::is_directory(file, ignored)) {
    return Error::invalid(name + ": is a directory").advise("example: mine.toml");
  }
  const auto text = read_text_file(file);
  if (!text) {
    return ErrorFactory{text.code()}(name + text.error().substr(file.string().size()));
  }
  return parse_toml(*text, name);
}

Result<toml::table> parse_toml(std::string_view text, const std::string& name) {
  const auto checked = checked_text(text);
  if (!checked) {
    return checked.failure().prefixed(name + ": ");
  }
  try {
    return toml::parse(*checked, name);
  } catch (const toml::parse_error& error) {
    return parse_mistake(name, error);
  }
}

std::optional<std::string> toml_text(const toml::node& node, std::string_view yes,
                                     std::string_view no) {
  if (const auto* text = node.as_string()) {
    return text->get();
  }
  if (const auto* number = node.as_integer()) {
    return std::to_string(number->get());
  }
  if (const auto* number = node.as_floating_point()) {
    return fmt::format("{}", number->get());
  }
  if (const auto* flag = node.as_boolean()) {
    return std::string(flag->get() ? yes : no);
  }
  return std::nullopt;
}

Error toml_mistake(const std::string& file, const toml::node& node, std::string_view key,
                   std::string_view what) {
  const auto line = node.source().begin.line;
  const std::string place = line > 0 ? fmt::format("{}:{}", file, line) : file;
  return Error::invalid("{}: {}: {}", place, key, what);
}

Error TomlReader::describe(std::string_view key, std::string_view what) const {
  const toml::node* node = table_.get(key);
  return toml_mistake(file_, node != nullptr ? *node : table_, fmt::format("{}{}", prefix_, key),
                      what);
}

void TomlReader::fail(std::string_view key, std::string_view what) {
  const std::string path = prefix_ + std::string(key);
  if (std::ranges::count(mistakes_.failed_keys, path) == 0) {
    mistakes_.failed_keys.push_back(path);
    mistakes_.others.push_back(describe(key, what).message);
  }
}

Result<void> TomlReader::Mistakes::report() const {
  std::vector<std::string> lines = unknown_keys;
  lines.insert(lines.end(), others.begin(), others.end());
  return lines.empty() ? Result<void>() : Error::invalid("{}", fmt::join(lines, "\n"));
}

const toml::node* TomlReader::find(std::string_view key) {
  known_.emplace_back(key);
  return table_.get(key);
}

std::string TomlReader::required_text(std::string_view key, std::string_view allowed) {
  const toml::node* node = find(key);
  const auto* value = node == nullptr ? nullptr : node->as_string();
  if (value == nullptr || value->get().empty()) {
    fail(key, fmt::format("{}; {}", node == nullptr ? "is missing" : "is not a string", allowed));
    return {};
  }
  return value->get();
}

std::string TomlReader::text(std::string_view key, std::string_view fallback) {
  const toml::node* node = find(key);
  if (node == nullptr) {
    return std::string(fallback);
  }
  const auto* value = node->as_string();
  if (value == nullptr) {
    fail(key, "is not a string; put it in quotes");
    return {};
  }
  return value->get();
}

std::string TomlReader::one_of(std::string_view key, const std::vector<std::string>& words,
                               std::string_view fallback) {
  const toml::node* node = find(key);
  if (node == nullptr && !fallback.empty()) {
    return std::string(fallback);
  }
  const std::string value = node == nullptr ? "" : scalar_text(*node).value_or("");
  if (std::find(words.begin(), words.end(), value) != words.end()) {
    return value;
  }
  const std::string problem =
      node == nullptr ? "is missing" : fmt::format("'{}' is not known", value);
  fail(key, fmt::format("{}; allowed: {}{}", problem, fmt::join(words, ", "),
                        node == nullptr ? "" : did_you_mean(value, words)));
  return words.front();
}

std::optional<std::int64_t> TomlReader::integer(std::string_view key, Range range) {
  const toml::node* node = find(key);
  if (node == nullptr) {
    return std::nullopt;
  }
  const auto* value = node->as_integer();
  if (const auto* text = node->as_string();
      text != nullptr && parse_digits<std::int64_t>(text->get())) {
    fail(key, "is a string; remove the quotes");
    return range.min;
  }
  if (value == nullptr || value->get() < range.min || value->get() > range.max) {
    fail(key, fmt::format("{} is not allowed; a whole number from {} to {} is",
                          scalar_text(*node).value_or("this"), range.min, range.max));
    return range.min;
  }
  return value->get();
}

std::int64_t TomlReader::required_integer(std::string_view key, Range range) {
  const auto value = integer(key, range);
  if (!value) {
    fail(key, fmt::format("is missing; a whole number from {} to {}", range.min, range.max));
  }
  return value.value_or(range.min);
}

std::vector<std::string> TomlReader::texts(std::string_view key) {
  std::vector<std::string> values;
  const toml::node* node = find(key);
  if (node == nullptr) {
    return values;
  }
  const auto* array = node->as_array();
  if (array == nullptr) {
    fail(key, "is not a list; a list of strings is allowed, e.g. [\"--fsync\", \"on\"]");
    return values;
  }
  for (const toml::node& element : *array) {
    const auto* text = element.as_string();
    if (text == nullptr) {
      fail(key, "has an element that is not a string; write numbers in quotes, e.g. \"50\"");
      return values;
    }
    values.push_back(text->get());
  }
  return values;
}

std::string TomlReader::scalar(std::string_view key) {
  const toml::node* node = find(key);
  const auto value = node == nullptr ? std::nullopt : scalar_text(*node);
  if (!value) {
    fail(key, fmt::format("{}; a number, true, false or a string",
                          node == nullptr ? "is missing" : "is not a single value"));
  }
  return value.value_or("");
}

std::map<std::string, std::string> TomlReader::all_scalars() {
  std::map<std::string, std::string> values;
  for (const auto& [key, node] : table_) {
    values.emplace(std::string(key.str()), scalar(key.str()));
  }
  return values;
}

std::optional<TomlReader> TomlReader::table(std::string_view key) {
  const toml::node* node = find(key);
  if (node == nullptr) {
    return std::nullopt;
  }
  const auto* below = node->as_table();
  if (below == nullptr) {
    fail(key, fmt::format("is not a table; write [{}{}] above its keys", prefix_, key));
    return std::nullopt;
  }
  return TomlReader(*below, file_, fmt::format("{}{}.", prefix_, key), mistakes_);
}

std::vector<std::string> TomlReader::table_keys() {
  std::vector<std::string> keys;
  for (const auto& [key, node] : table_) {
    if (node.is_table()) {
      keys.emplace_back(key.str());
    }
  }
  return keys;
}

void TomlReader::finish() {
  for (const auto& [key, node] : table_) {
    if (std::find(known_.begin(), known_.end(), key.str()) == known_.end()) {
      mistakes_.unknown_keys.push_back(
          describe(key.str(), fmt::format("is not known; allowed: {}{}", fmt::join(known_, ", "),
                                          did_you_mean(key.str(), known_)))
              .message);
    }
  }
}

}  // namespace raftperf
