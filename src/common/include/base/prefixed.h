// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <utility>

#include "base/result.h"

namespace raftperf {

/// The same result; before an error stands what it is about, such as "--nodes: ".
template <typename T>
Result<T> prefixed(const std::string& what, Result<T> result) {
  return result ? std::move(result) : result.failure().prefixed(what);
}

}  // namespace raftperf
