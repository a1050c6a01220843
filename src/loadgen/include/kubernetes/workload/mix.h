// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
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
  bool watched = false;  ///< It has watchers of its own.
};

/// At most so much of a response to a list is one object of this size.
constexpr std::uint64_t listed_bytes(std::uint32_t value_size) noexcept {
  constexpr std::uint64_t kKeyAndRevisions = 256;
  return value_size + kKeyAndRevisions;
}

struct Share {
  Verb verb = Verb::kPut;
  std::uint16_t group = 0;
  double weight = 0;
};

/// Operations on objects, in fixed proportions. Without shares a run sends its profile's requests.
struct Mix {
  std::vector<Group> groups;
  std::vector<Share> shares;
  std::uint32_t page_size = 0;       ///< Keys in one response to a list; 0: all.
  std::uint32_t page_bytes_max = 0;  ///< A page of large objects has fewer keys; 0: it does not.
  /// From this operation on, each watched group that has objects is listed once.
  std::optional<std::uint64_t> lists_at{};
  std::uint64_t lists_every = 0;  ///< Operations until that is repeated; 0: never.
  std::uint32_t watchers_per_group = 1;
  // As Kubernetes' API server shares leases among events.
  std::chrono::seconds lease_ttl{3660};
  std::uint64_t keys_per_lease = 1000;
  /// The preload also writes the revisions that so many operations would have left.
  double history_operations = 0;

  [[nodiscard]] bool empty() const noexcept { return shares.empty(); }
  /// The verbs of the shares, each once, in the order of `Verb`.
  [[nodiscard]] std::vector<Verb> verbs() const;
  [[nodiscard]] double total_weight() const noexcept;
  [[nodiscard]] std::uint64_t objects() const noexcept;
  [[nodiscard]] double weight_of(Verb verb) const noexcept;
  /// The revisions of `history_operations` in one group.
  [[nodiscard]] std::uint64_t old_revisions(std::size_t group) const noexcept;
  /// The total size of the values of the objects and of their old revisions.
  [[nodiscard]] std::uint64_t preload_bytes() const noexcept;

  /// What operation number `k` does. The shares hold over any short stretch, not only on average,
  /// so creations and deletions stay in balance. REQUIRES: !empty().
  [[nodiscard]] Share share_of(std::uint64_t k) const noexcept;
};

}  // namespace raftperf::load
