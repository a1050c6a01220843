// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <thread>
#include <vector>

#include "cluster/monitor.h"

namespace raftperf::cluster {

/// The leader if it answers, and otherwise the member that has applied most. REQUIRES: a node.
std::size_t node_to_list_members(std::span<const NodeView> views);

/// Keeps a monitor's nodes in step with the cluster's own member list. A member that joins at the
/// address of a removed one is that node again; any other becomes a further node.
class MemberWatch {
 public:
  /// Gets each node's address, or one without a host if it serves no clients. On this thread.
  using Listener = std::function<void(const Endpoints& serving)>;

  /// Starts a thread. `monitor` and `log` must outlive it. `spares` follow the monitor's nodes.
  MemberWatch(StatusSource source, const Endpoints& spares, Monitor& monitor, EventLog& log,
              std::chrono::milliseconds interval, Listener listener);

 private:
  void look();
  /// Empty if no node is known to have a list as recent as the last one.
  std::vector<Member> ask_for_list(const std::vector<NodeView>& views);
  /// -1 if it is none of the nodes, and cannot be reached yet.
  int find_node(const Member& member, const std::vector<NodeView>& views);

  void note_member(int node, const Member& member, bool is_new);

  const StatusSource source_;
  Endpoints planned_;  ///< The addresses of the first nodes and the spare ones.
  Monitor& monitor_;
  EventLog& log_;
  const Listener listener_;
  std::map<std::size_t, Probes> probes_;  ///< One probe for each node.
  std::map<std::uint64_t, int> nodes_;    ///< The node of each followed member, by its id.
  /// The voters of the first list. The run may not reach them all.
  std::set<std::uint64_t> first_voters_;
  std::set<std::uint64_t> first_learners_;
  std::uint64_t listed_at_ = 0;  ///< The applied index of the node that gave the last list.
  Endpoints serving_;
  std::jthread thread_;
};

}  // namespace raftperf::cluster
