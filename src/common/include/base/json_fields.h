// SPDX-License-Identifier: Apache-2.0
//
// Reads and writes a struct as JSON through one function `list(const Fields&, T&)`. It is found by
// argument-dependent lookup, so declare it in `raftperf`, or in an inline namespace there.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "base/verdicts.h"

namespace raftperf {

/// The fields of one JSON object, to be read or to be written. Remembers the first field that
/// cannot be read.
class Fields {
 public:
  using Json = nlohmann::ordered_json;
  enum class Way : std::uint8_t { kRead, kWrite };

  Fields(Way way, int version, Json& json, std::string& error)
      : way_(way), version_(version), json_(json), error_(error) {}

  [[nodiscard]] bool writes() const { return way_ == Way::kWrite; }
  [[nodiscard]] int version() const { return version_; }  ///< `record_version`.

  /// One field. Lists, optional values and structs with a `list` of their own are values, too.
  template <typename T>
  void operator()(const std::string& name, T& value) const {
    if (!writes() && !has(name)) {
      fail(name, "missing");
    } else {
      convert(json_[name], name, value);
    }
  }

  /// A field that was added without a new `record_version`: where it is missing it has its default.
  template <typename T>
  void later(const std::string& name, T& value) const {
    if (writes() || has(name)) {
      (*this)(name, value);
    }
  }

  /// The fields of an object inside this one. Only until the next field of this one.
  [[nodiscard]] Fields at(const std::string& name) const {
    if (writes()) {
      json_[name] = Json::object();
    } else if (!has(name) || !json_[name].is_object()) {
      fail(name, has(name) ? "of the wrong type" : "missing");
      return *this;  // what is read from now on does not matter
    }
    return inside(json_[name], name + ".");
  }

  [[nodiscard]] bool has(const std::string& name) const {
    return json_.is_object() && json_.contains(name);
  }
  /// Whether this field is being read and has exactly this value.
  [[nodiscard]] bool reads(const std::string& name, const Json& value) const {
    return !writes() && has(name) && json_[name] == value;
  }
  /// The names of all fields that are being read; empty while writing.
  [[nodiscard]] std::vector<std::string> names() const {
    std::vector<std::string> names;
    for (const auto& [name, value] : json_.items()) {
      names.push_back(name);
    }
    return names;
  }

 private:
  template <typename T>
  static bool holds(const Json& value);
  template <typename T>
  void convert(Json& json, const std::string& name, T& value) const;
  template <typename T>
  void convert(Json& json, const std::string& name, std::optional<T>& value) const;
  template <typename T>
  void convert(Json& json, const std::string& name, std::vector<T>& values) const;

  [[nodiscard]] Fields inside(Json& json, const std::string& path) const {
    Fields fields(way_, version_, json, error_);
    fields.path_ = path_ + path;
    return fields;
  }
  void fail(const std::string& name, const char* what) const {
    if (error_.empty()) {
      error_ = fmt::format("{}{}: {}", path_, name, what);
    }
  }

  Way way_;
  int version_;
  Json& json_;
  std::string& error_;
  std::string path_;
};

/// Whether a value is of a field's type. The library itself would turn 1.5 into 1, true
/// into 1 and -1 into 2^64 - 1.
template <typename T>
bool Fields::holds(const Json& value) {
  if constexpr (std::is_same_v<T, Json>) {
    return true;
  } else if constexpr (std::is_same_v<T, bool>) {
    return value.is_boolean();
  } else if constexpr (std::is_same_v<T, std::string>) {
    return value.is_string();
  } else if constexpr (std::is_floating_point_v<T>) {
    return value.is_number();
  } else {
    return value.is_number_unsigned()
               ? std::in_range<T>(value.get<std::uint64_t>())
               : value.is_number_integer() && std::in_range<T>(value.get<std::int64_t>());
  }
}

template <typename T>
void Fields::convert(Json& json, const std::string& name, T& value) const {
  if constexpr (std::is_arithmetic_v<T> || std::is_same_v<T, std::string> ||
                std::is_same_v<T, Json>) {
    if (writes()) {
      json = value;
    } else if (holds<T>(json)) {
      json.get_to(value);
    } else {
      fail(name, "of the wrong type");
    }
  } else if constexpr (VerdictEnum<T>) {
    std::string text(to_string(value));
    convert(json, name, text);
    if (const auto verdict = parse_verdict<T>(text)) {
      value = *verdict;
    } else {
      fail(name, "not a known verdict");
    }
  } else if constexpr (std::is_enum_v<T>) {
    auto number = static_cast<std::underlying_type_t<T>>(value);
    convert(json, name, number);
    value = static_cast<T>(number);
  } else if constexpr (requires { T::zero().count(); }) {
    auto ticks = value.count();
    convert(json, name, ticks);
    value = T(ticks);
  } else if constexpr (std::is_same_v<T, std::filesystem::path>) {
    std::string text = value.string();
    convert(json, name, text);
    value = text;
  } else if (writes() || json.is_object()) {
    const Fields fields = inside(json, name + ".");
    list(fields, value);
  } else {
    fail(name, "of the wrong type");
  }
}

template <typename T>
void Fields::convert(Json& json, const std::string& name, std::optional<T>& value) const {
  if (writes() ? !value.has_value() : json.is_null()) {
    json = nullptr;
    value.reset();
  } else {
    convert(json, name, value ? *value : value.emplace());
  }
}

template <typename T>
void Fields::convert(Json& json, const std::string& name, std::vector<T>& values) const {
  if (writes()) {
    json = Json::array();
    json.get_ref<Json::array_t&>().resize(values.size());
  } else if (json.is_array()) {
    values.resize(json.size());
  } else {
    fail(name, "of the wrong type");
  }
  for (std::size_t i = 0; i < values.size(); ++i) {
    convert(json[i], name, values[i]);
  }
}

}  // namespace raftperf
