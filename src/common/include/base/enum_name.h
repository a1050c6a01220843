// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <initializer_list>
#include <string_view>

namespace raftperf {

/// The name of an enumerator, from the names of all in the order of their declaration; "?" for one
/// that has none. REQUIRES: values from 0 without gaps, and names that are literals.
template <typename Enum>
constexpr std::string_view enum_name(Enum value,
                                     std::initializer_list<std::string_view> names) noexcept {
  const auto index = static_cast<std::size_t>(value);
  return index < names.size() ? names.begin()[index] : "?";
}

}  // namespace raftperf
