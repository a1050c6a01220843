// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include "cluster/cluster_probe.h"

namespace raftperf::cluster {

/// Each change of a node's role or term, and a sample of its progress between them. Its size is
/// bounded: a long run has fewer samples, and in the end loses its oldest changes.
class RoleHistory {
 public:
  struct Entry {
    std::chrono::steady_clock::time_point time;
    int node = 0;
    std::string_view role;  ///< As `record::RoleRow::role`.
    std::uint64_t term = 0;
    std::uint64_t commit_index = 0;
    std::uint64_t applied_index = 0;
    bool is_change = false;
  };

  static constexpr std::size_t kEntriesMax = 60'000;

  /// `view` has the node's latest response, however old.
  void add(int node, std::chrono::steady_clock::time_point time, const NodeView& view);

  [[nodiscard]] const std::vector<Entry>& entries() const { return entries_; }

 private:
  void thin_out();

  std::vector<Entry> entries_;
  std::map<int, Entry> latest_;
  std::chrono::milliseconds sample_interval_{10};
};

}  // namespace raftperf::cluster
