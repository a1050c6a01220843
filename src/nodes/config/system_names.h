// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <string_view>

#include "config/toml_reader.h"

namespace raftperf::cluster {

/// Whether it may name a system, port, durability class, knob or profile.
inline bool is_name(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '_';
  });
}

inline void check_name(TomlReader& reader, std::string_view key) {
  if (!is_name(key)) {
    reader.fail(key, "is not a valid name; use lowercase letters, digits, - and _");
  }
}

}  // namespace raftperf::cluster
