// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "workload/operation.h"

namespace raftperf::load {

/// Objects of one size below one key prefix, such as the pods of a Kubernetes cluster.
struct Group {
  std::string name;
  std::uint64_t objects = 0;  ///< Created before the warm-up.
  std::uint32_t value_size = 0;
  bool watched = false;  ///< It has a watcher of its own.
};

struct Share {
  Verb verb = Verb::kPut;
  std::uint16_t group = 0;
  double weight = 0;
};

/// Operations on objects, in fixed proportions. Without shares a run sends its profile's requests.
struct Mix {
  std::vector<Group> groups;
  std::vector<Share> shares;
  std::uint32_t page_size = 0;  ///< Keys in one response to a list.
  /// From this operation on, each watched group that has objects is listed once.
  std::optional<std::uint64_t> lists_at;

  [[nodiscard]] bool empty() const noexcept { return shares.empty(); }
  /// Each once, in the order of `Verb`.
  [[nodiscard]] std::vector<Verb> verbs() const;
  [[nodiscard]] double total_weight() const noexcept;
  [[nodiscard]] std::uint64_t objects() const noexcept;
  [[nodiscard]] std::uint64_t object_bytes() const noexcept;
  /// Bytes of values that an operation writes, on average.
  [[nodiscard]] double written_bytes() const noexcept;

  /// What operation number `k` does. The shares hold over any short stretch, not only on average,
  /// so creations and deletions stay in balance. REQUIRES: !empty().
  [[nodiscard]] Share share_of(std::uint64_t k) const noexcept;
};

}  // namespace raftperf::load
