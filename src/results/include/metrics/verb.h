// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string_view>

#include "base/enum_name.h"

namespace raftperf::load {

/// What an operation of a mix does to an object.
enum class Verb : std::uint8_t {
  kPut,
  kGet,
  kCreate,  ///< If the key is absent.
  kUpdate,  ///< If the key is at revision `expected`, as the next.
  kDelete,
  kList,     ///< Reads the whole group at one revision, page by page.
  kLease,    ///< Creates a key on the lease that is numbered `expected`.
  kProfile,  ///< Outside a mix: `kind` says what it does.
};

constexpr std::string_view to_string(Verb verb) noexcept {
  return enum_name(verb, {"put", "get", "create", "update", "delete", "list", "lease", "profile"});
}

constexpr bool is_read(Verb verb) noexcept { return verb == Verb::kGet || verb == Verb::kList; }

}  // namespace raftperf::load
