// SPDX-License-Identifier: Apache-2.0
#include "base/json_text.h"

#include <nlohmann/json.hpp>

namespace raftperf {
namespace {

template <typename Json>
std::string text(const Json& json, int indent) {
  return json.dump(indent, ' ', false, Json::error_handler_t::replace);
}

}  // namespace

std::string json_text(const nlohmann::json& json, int indent) { return text(json, indent); }
std::string json_text(const nlohmann::ordered_json& json, int indent) { return text(json, indent); }

nlohmann::ordered_json micros_json(std::optional<std::int64_t> ns) {
  return optional_json(ns ? std::optional(static_cast<double>(*ns) / 1000) : std::nullopt);
}

}  // namespace raftperf
