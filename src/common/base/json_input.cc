// SPDX-License-Identifier: Apache-2.0
#include "base/json_input.h"

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "base/text_input.h"

namespace raftperf {
namespace {

using Json = nlohmann::ordered_json;

/// ordered_json searches all earlier keys for each new one.
constexpr std::size_t kKeysMax = 10'000;

Error error_at(std::string_view text, std::size_t offset, const std::string& problem) {
  return Error::invalid("line {}: {}", line_number_at(text, offset), problem);
}

Result<void> check_shape(std::string_view text) {
  std::vector<std::size_t> keys;  // per open array or object
  bool in_string = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (c == '"') {
      in_string = !in_string;
    } else if (in_string) {
      i += c == '\\' ? 1 : 0;
    } else if (c == '[' || c == '{') {
      keys.push_back(0);
      if (keys.size() > kNestingMax) {
        return error_at(
            text, i, "nested deeper than the limit of " + std::to_string(kNestingMax) + " levels");
      }
    } else if ((c == ']' || c == '}') && !keys.empty()) {
      keys.pop_back();
    } else if (c == ':' && !keys.empty() && ++keys.back() > kKeysMax) {
      return error_at(text, i,
                      "an object exceeds the limit of " + std::to_string(kKeysMax) + " keys");
    }
  }
  return {};
}

}  // namespace

Result<Json> parse_json_input(std::string_view text) {
  TRY(check_utf8(text));
  TRY(check_shape(text));
  try {
    return Json::parse(text);
  } catch (const Json::parse_error& error) {
    if (error.byte > text.size()) {
      return Error::invalid("truncated JSON").advise("was the run killed?");
    }
    return error_at(text, error.byte - 1,
                    "invalid JSON; look for a trailing comma, a comment or a wrong quote");
  } catch (const Json::out_of_range&) {
    return Error::invalid("invalid JSON: a number is out of range");
  }
}

Result<Json> read_json_file(const std::filesystem::path& path) {
  TRY_ASSIGN(const std::string text, read_text_file(path, kJsonLimits));
  auto json = parse_json_input(text);
  if (!json) {
    return json.failure().prefixed(path.string() + ": ");
  }
  return json;
}

}  // namespace raftperf
