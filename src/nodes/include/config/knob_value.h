// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <sstream>
#include <string>

#include "base/units.h"
#include "config/system_descriptor.h"

namespace raftperf::cluster {

inline bool is_list(const SystemDescriptor::Knob& knob) {
  return knob.unit == "list" || knob.unit.ends_with("...");
}

/// `value` is a result of `knob_value`.
inline Result<void> check_knob_value(const SystemDescriptor::Knob& knob, const std::string& value) {
  if (is_list(knob) && value.find(';') != std::string::npos) {
    return Error::invalid("';' no longer separates the items of a list")
        .advise("join them with '+'");
  }
  return check_value(knob.type(), value);
}

/// Translates the alternative spellings of a knob's value. Anything else is returned unchanged,
/// for `check_knob_value` to judge.
inline std::string knob_value(const SystemDescriptor::Knob& knob, std::string text) {
  // In --set a comma separates knobs, so the items of a list are joined by +.
  if (is_list(knob)) {
    std::ranges::replace(text, '+', ',');
    return text;
  }
  std::string size = text;
  if (size.ends_with('m') || size.ends_with('g')) {  // The JVM's notation, which is binary.
    size.replace(size.size() - 1, 1, size.back() == 'm' ? "MiB" : "GiB");
  }
  const auto bytes = parse_size(size);
  if (bytes && knob.range.kind == ValueType::Kind::kSize) {
    return size;
  }
  if (bytes && knob.range.kind == ValueType::Kind::kWord) {  // A choice of sizes: "64KiB|1MiB".
    std::istringstream choices(knob.unit);
    for (std::string choice; std::getline(choices, choice, '|');) {
      if (const auto allowed = parse_size(choice); allowed && *allowed == *bytes) {
        return choice;
      }
    }
  }
  return text;
}

}  // namespace raftperf::cluster
