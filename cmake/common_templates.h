// SPDX-License-Identifier: Apache-2.0
//
// Instantiates the templates that most sources use, for PrecompiledHeaders.cmake. Nothing calls
// these functions, and a template that is missing here only costs compile time. Only these
// builds precompile the project's headers, because gcc gains nothing from that.
#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <future>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "analysis/findings.h"
#include "cluster/cluster.h"
#include "cluster/monitor.h"
#include "conclude/conclusion.h"
#include "config/system_descriptor.h"
#include "drivers/driver.h"
#include "plan/plan.h"
#include "record/sweep_row.h"

namespace raftperf::common_templates {

template <typename T>
void assign(T& to, const T& from) {
  T copy = from;
  to = copy;
  to = T(std::move(copy));
  to = T();
}

template <typename T>
void use_value() {
  const T value{};
  std::vector<T> list{value};
  const std::vector<T> other(list.begin(), list.end());
  assign(list, other);
  list = {value};
  list.reserve(1);
  list.resize(1);
  list.push_back(value);
  list.push_back(T());
  list.insert(list.end(), other.begin(), other.end());
  list.erase(list.begin(), list.end());
  std::optional<T> maybe = value;
  assign(maybe, {T()});
  maybe = maybe.value_or(value);
  const Result<T> copied = value;
  const Result<T> made = copied ? Result<T>(T()) : Result<T>(Error{copied.error()});
}

template <typename T>
void use_containers() {
  use_value<T>();
  const std::vector<T> list(1);
  (void)(list == std::vector<T>(1) && std::ranges::find(list, T()) == list.end());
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
  use_value<net::Endpoint>();
  use_value<record::RunRecord>();
  use_value<analysis::SweepRow>();
  use_value<analysis::Answer>();
  use_value<cluster::SystemDescriptor>();
  use_value<run::Plan>();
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

#ifdef GTEST_TEST
template <typename... Values>
void use_assertions(const Values&... values) {
  const auto compare = [](const auto& left, const auto& right) {
    EXPECT_EQ(left, right) << right;
    EXPECT_NE(left, right);
    EXPECT_LT(left, right);
    EXPECT_LE(left, right);
    EXPECT_GT(left, right);
    EXPECT_GE(left, right);
  };
  (compare(values, values), ...);
  (compare(std::optional(values), values), ...);
}

inline void instantiate_for_tests(const std::string& text, const std::vector<std::string>& words) {
  use_assertions(text, 0, 0U, 0L, 0UL, 0.0);
  EXPECT_EQ(text.size(), 0U);
  EXPECT_EQ(text, "");
  EXPECT_EQ(words, words);
  EXPECT_EQ(nlohmann::json(text), 0);
  EXPECT_DOUBLE_EQ(0, 0);
  EXPECT_TRUE(std::regex_search(text, std::regex(text)));
}
#endif

}  // namespace raftperf::common_templates
