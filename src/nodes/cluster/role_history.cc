// SPDX-License-Identifier: Apache-2.0
#include "cluster/role_history.h"

#include "base/enum_name.h"

namespace raftperf::cluster {

void RoleHistory::add(int node, std::chrono::steady_clock::time_point time, const NodeView& view) {
  Entry entry{.time = time,
              .node = node,
              .role = view.contact == NodeView::Contact::kSilent ? "silent" : "down"};
  if (view.last) {
    entry.term = view.last->term;
    entry.commit_index = view.last->commit_index;
    entry.applied_index = view.last->applied_index;
    if (view.contact == NodeView::Contact::kAnswers) {
      entry.role =
          enum_name(view.last->role, {"follower", "candidate", "leader", "unavailable", "running"});
    }
  }
  Entry& latest = latest_[node];
  entry.is_change = entry.role != latest.role || entry.term != latest.term;
  const bool has_moved =
      entry.commit_index != latest.commit_index || entry.applied_index != latest.applied_index;
  if (entry.is_change || (has_moved && time - latest.time >= sample_interval_)) {
    if (entries_.size() == kEntriesMax) {
      thin_out();
    }
    entries_.push_back(latest = entry);
  }
}

void RoleHistory::thin_out() {
  std::map<int, std::size_t> samples;
  std::erase_if(entries_, [&samples](const Entry& entry) {
    return !entry.is_change && ++samples[entry.node] % 2 == 0;
  });
  sample_interval_ *= 2;
  if (entries_.size() > kEntriesMax * 3 / 4) {
    entries_.erase(entries_.begin(), entries_.end() - (kEntriesMax * 3 / 4));
  }
}

}  // namespace raftperf::cluster
