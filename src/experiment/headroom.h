// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace raftperf::experiment {

/// What is left on this machine of the resources that a long-lived cluster uses up.
struct Headroom {
  std::map<std::string, std::uint64_t> free_bytes;  ///< By resource; without what is unreadable.

  static Headroom read();

  /// A resource of which less than half of `before` is left; empty if there is none.
  [[nodiscard]] std::string depleted_since(const Headroom& before) const;
};

}  // namespace raftperf::experiment
