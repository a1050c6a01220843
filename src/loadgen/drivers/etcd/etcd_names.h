// SPDX-License-Identifier: Apache-2.0
//
// What a run's objects and leases are called in etcd.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "base/units.h"

namespace raftperf::drivers::etcd {

/// Ends with a slash. An empty `group` stands for all keys.
inline std::string group_prefix(std::string_view prefix, std::string_view group) {
  return fmt::format("{}{}{}", prefix, group, group.empty() ? "" : "/");
}

/// The lowest key that no longer starts with `prefix`. REQUIRES: it ends with a slash.
inline std::string end_of(std::string prefix) {
  ++prefix.back();
  return prefix;
}

inline std::string object_key(std::string_view prefix, std::string_view group,
                              std::uint64_t number) {
  return fmt::format("{}{}/{:012}", prefix, group, number);
}

/// The number at the end of a key; 0 if there is none.
inline std::uint64_t number_of_key(std::string_view key) {
  return parse_digits<std::uint64_t>(key.substr(key.find_last_not_of("0123456789") + 1))
      .value_or(0);
}

/// The client chooses it, so that it can revoke a lease whose grant was never answered.
inline std::uint64_t lease_id(std::string_view prefix, std::uint64_t number) {
  constexpr unsigned kNumberBits = 24;
  return (std::hash<std::string_view>()(prefix) << kNumberBits | number) &
         (~std::uint64_t{0} >> 1U);
}

}  // namespace raftperf::drivers::etcd
