// SPDX-License-Identifier: Apache-2.0
#include "base/reply_text.h"

#include <nlohmann/json.hpp>

#include "base/units.h"

namespace raftperf::cluster {

std::optional<std::uint64_t> whole_number(const nlohmann::json& json, const char* field) {
  const auto found = json.find(field);
  if (found == json.end() || !(found->is_number_unsigned() || found->is_string())) {
    return std::nullopt;
  }
  return found->is_string() ? parse_digits<std::uint64_t>(found->get_ref<const std::string&>())
                            : found->get<std::uint64_t>();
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
