// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string_view>

#include "base/enum_name.h"

namespace raftperf {

/// What a client asks of a cluster.
enum class OperationKind : std::uint8_t {
  kAppend,         ///< An opaque payload of `value_size` bytes through the log.
  kCompareAndSet,  ///< `key` becomes `value` if it is `expected`.
  kSet,            ///< `key` becomes a payload of `value_size` bytes.
  kEcho,           ///< A payload of `value_size` bytes comes back.
  kGet,            ///< `key` is read. That it does not exist is an answer: ok.
};

/// As in system.toml: "compare_and_set", ...
constexpr std::string_view to_string(OperationKind kind) noexcept {
  return enum_name(kind, {"append", "compare_and_set", "set", "echo", "get"});
}

}  // namespace raftperf
