// SPDX-License-Identifier: Apache-2.0
//
// Instantiates the library templates that most sources use, for PrecompiledHeaders.cmake. Nothing
// calls these functions, and a template that is missing here only costs compile time.
#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace raftperf::common_templates {

template <typename T>
void assign(T& to, const T& from) {
  T copy = from;
  to = copy;
  to = T(std::move(copy));
  to = T();
}

template <typename T>
void use_containers() {
  const T value{};
  std::vector<T> list{value};
  const std::vector<T> other(list.begin(), list.end());
  assign(list, other);
  list = {value};
  list.reserve(1);
  list.resize(list == other ? 1 : 0);
  list.push_back(value);
  list.push_back(T());
  list.insert(list.end(), other.begin(), other.end());
  list.erase(std::ranges::find(list, value), list.end());
  std::optional<T> maybe = value;
  assign(maybe, {T()});
  maybe = maybe.value_or(value);
}

template <typename T>
void use_map(const std::string& key) {
  std::map<std::string, T> map{{key, T()}};
  assign(map, {});
  map[key] = map.contains(key) ? std::as_const(map).at(key) : map[std::string()];
  map.erase(key);
}

template <typename Json, typename... Values>
void use_json(std::string& text) {
  Json json{{text, Json::parse(text)}, {text, Json::parse(std::string_view(text))}};
  (json.push_back(json.template get<Values>()), ...);
  json[text] = json.at(text) == json.at(0);
  json["key"] = json.contains("key") ? json.at("key") : json[0];
  json.erase(text);
  json.update(Json::object());
  for (const auto& [key, value] : json.items()) {
    text += value.dump();
  }
  for (const Json& value : std::as_const(json)) {
    text += value.value("key", text);
  }
}

template <typename... Values>
void use_all(std::string& text) {
  (use_containers<Values>(), ...);
  use_json<nlohmann::json, bool, std::vector<std::string>, Values...>(text);
  use_json<nlohmann::ordered_json, bool, Values...>(text);
  (text.append(fmt::format("{}", Values())), ...);
}

inline void instantiate(std::string& text, std::vector<std::string>& words,
                        std::vector<double>& numbers) {
  use_all<std::string, double, int, std::int64_t, std::uint32_t, std::uint64_t>(text);
  use_containers<std::string_view>();
  use_containers<std::filesystem::path>();
  use_containers<std::pair<std::string, std::string>>();
  use_map<std::string>(text);
  use_map<double>(text);
  std::set<std::string> set{text};
  assign(set, {});
  set.insert(text);
  std::ranges::sort(words);
  std::ranges::sort(numbers);
  text = "a" + text + "b" + (std::filesystem::path(text) / "c").string() + std::to_string(1) +
         fmt::format("{}{}{}", "d", std::string_view(text), fmt::join(words, text));
}

}  // namespace raftperf::common_templates
