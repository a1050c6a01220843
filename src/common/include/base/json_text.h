// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>

namespace raftperf {

/// JSON as text, indented by two; on one line with `indent` -1. What is not UTF-8 (a path, a
/// server's message) becomes U+FFFD: the library's own `dump` throws, and with it would go
/// the record of a whole run.
std::string json_text(const nlohmann::json& json, int indent = 2);
std::string json_text(const nlohmann::ordered_json& json, int indent = 2);

/// Null where there is no value. Who calls it includes nlohmann/json.hpp.
template <typename T, typename Json = nlohmann::ordered_json>
Json optional_json(const std::optional<T>& value) {
  return value ? Json(*value) : Json(nullptr);
}

/// A latency in us, their unit everywhere outside of the program; null where there is none.
nlohmann::ordered_json micros_json(std::optional<std::int64_t> ns);

}  // namespace raftperf
