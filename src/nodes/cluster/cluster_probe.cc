// SPDX-License-Identifier: Apache-2.0
#include "cluster/cluster_probe.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>
#include <utility>

namespace raftperf::cluster {
namespace {

using Clock = std::chrono::steady_clock;
using Contact = NodeView::Contact;

constexpr std::chrono::milliseconds kRequestTimeout{1500};
constexpr std::chrono::milliseconds kLookInterval{20};

bool usable(const NodeView& node) {
  return node.contact != Contact::kGone && node.last && !node.is_removed();
}

/// The claim of node i to lead, if it makes one.
std::optional<LeaderView> own_claim(std::span<const NodeView> nodes, std::size_t i) {
  if (!usable(nodes[i]) || nodes[i].last->role != NodeStatus::Role::kLeader) {
    return std::nullopt;
  }
  return LeaderView{.leader = static_cast<int>(i), .term = nodes[i].last->term};
}

/// Whom node i names, if that one can neither confirm nor deny it.
std::optional<LeaderView> named_by(std::span<const NodeView> nodes, std::size_t i) {
  if (!usable(nodes[i]) || nodes[i].last->leader < 0) {
    return std::nullopt;
  }
  const auto named = static_cast<std::size_t>(nodes[i].last->leader);
  if (named >= nodes.size() || nodes[named].contact != Contact::kSilent ||
      nodes[named].is_removed()) {
    return std::nullopt;
  }
  return LeaderView{.leader = static_cast<int>(named), .term = nodes[i].last->term};
}

}  // namespace

std::size_t count_voters(std::span<const NodeView> nodes) {
  return static_cast<std::size_t>(std::ranges::count_if(nodes, &NodeView::is_voter));
}

std::ptrdiff_t beyond_majority(std::span<const NodeView> nodes,
                               const std::function<bool(std::size_t)>& counts) {
  auto least = std::ssize(nodes);
  for (const Votes set : {kIncoming, kOutgoing}) {
    std::ptrdiff_t voters = 0;
    std::ptrdiff_t counted = 0;
    for (std::size_t node = 0; node < nodes.size(); ++node) {
      const bool votes = nodes[node].is_voter() && (nodes[node].votes & set) != 0;
      voters += votes ? 1 : 0;
      counted += votes && counts(node) ? 1 : 0;
    }
    least = std::min(least, counted - (voters / 2 + 1));
  }
  return least;
}

NodeView ask(StatusProbe& probe, StatusProbe::Timeout timeout, std::string& problem) {
  const auto asked = Clock::now();
  const auto status = probe.status(timeout);
  problem = status ? "" : status.error();
  if (status) {
    return NodeView{
        .contact = Contact::kAnswers, .last = *status, .asked = asked, .answered = Clock::now()};
  }
  return NodeView{.contact = Clock::now() - asked >= timeout ? Contact::kSilent : Contact::kGone,
                  .last = {}};
}

LeaderView decide_leader(std::span<const NodeView> nodes) {
  LeaderView best;
  std::uint64_t highest_term = 0;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (usable(nodes[i])) {
      highest_term = std::max(highest_term, nodes[i].last->term);
    }
    for (const auto& claim : {own_claim(nodes, i), named_by(nodes, i)}) {
      if (claim && (best.leader < 0 || claim->term > best.term)) {
        best = *claim;
      }
    }
  }
  const bool deposed = beyond_majority(nodes, [&](std::size_t i) {
                         return usable(nodes[i]) && nodes[i].last->term > best.term;
                       }) >= 0;
  if (best.leader < 0 || deposed) {
    return LeaderView{.leader = -1, .term = highest_term};
  }
  return best;
}

bool is_in_service(std::span<const NodeView> nodes) {
  return decide_leader(nodes).leader >= 0 || std::ranges::all_of(nodes, [](const NodeView& node) {
           return usable(node) && node.last->role == NodeStatus::Role::kUntold;
         });
}

bool can_serve(std::span<const NodeView> views) {
  using Role = NodeStatus::Role;
  std::size_t responding = 0;
  bool has_leader = false;
  for (const NodeView& view : views) {
    if (view.contact != NodeView::Contact::kAnswers || !view.last || !view.is_voter()) {
      continue;
    }
    if (view.last->role == Role::kUntold) {
      return true;  // Nothing more can be known of it.
    }
    ++responding;
    has_leader = has_leader || view.last->role == Role::kLeader;
  }
  // Half, not a majority: --nodes may name only some of the members.
  return (has_leader && 2 * responding >= count_voters(views)) || leader_outside(views);
}

std::optional<int> leader_outside(std::span<const NodeView> nodes) {
  std::optional<int> named;
  for (const NodeView& node : nodes) {
    if (node.contact != Contact::kAnswers || node.last->node < 0) {
      return std::nullopt;
    }
    if (node.last->leader >= 0) {
      named = node.last->leader;
    }
  }
  const bool listed =
      std::ranges::any_of(nodes, [&](const NodeView& node) { return node.last->node == named; });
  return listed ? std::nullopt : named;
}

Result<ClusterProbe> ClusterProbe::create(const StatusSource& source,
                                          const std::vector<net::Endpoint>& nodes) {
  TRY_ASSIGN(auto probes, make_probes(source, nodes));
  return ClusterProbe(std::move(probes));
}

std::vector<NodeView> ClusterProbe::look(Timeout timeout) {
  std::vector<NodeView> views;
  for (std::size_t i = 0; i < probes_.size(); ++i) {
    views.push_back(ask(*probes_[i], timeout, problems_[i]));
  }
  return views;
}

const std::string& ClusterProbe::problem(int node) const {
  return problems_.at(static_cast<std::size_t>(node));
}

Result<void> ClusterProbe::write(Timeout timeout) {
  const std::vector<NodeView> views = look(timeout);
  if (!is_in_service(views)) {
    return Error::unavailable("no leader is known");
  }
  // Of nodes that do not tell who leads the first is as good as any.
  const int leader = std::max(0, decide_leader(views).leader);
  return probes_[static_cast<std::size_t>(leader)]->write(timeout);
}

Result<std::uint64_t> ClusterProbe::transfer_leader(int node, Timeout timeout) {
  if (node < 0 || static_cast<std::size_t>(node) >= probes_.size()) {
    return Error::invalid("node {} is not one of the {} nodes", node, probes_.size())
        .advise("allowed: 0 to {}", probes_.size() - 1);
  }
  const auto deadline = Clock::now() + timeout;
  LeaderView asked;
  std::optional<std::uint64_t> first_term;
  std::string problem = "no leader is known";
  while (Clock::now() < deadline) {
    const LeaderView view = decide_leader(look(std::min(timeout, kRequestTimeout)));
    if (view.leader >= 0 && !first_term) {
      first_term = view.term;
    }
    if (view.leader == node) {
      return view.term - std::min(view.term, first_term.value_or(0));
    }
    // One request per leader and term: a second would find the first one under way.
    if (view.leader >= 0 && view != asked) {
      auto begun = probes_[static_cast<std::size_t>(view.leader)]->transfer_leader(
          node, std::min(timeout, kRequestTimeout));
      problem = begun ? fmt::format("node {} still leads", view.leader) : begun.error();
      asked = begun ? view : LeaderView{};
    }
    // There is no event to wait for: the node is asked again until it leads.
    std::this_thread::sleep_until(std::min(deadline, Clock::now() + kLookInterval));
  }
  return Error::unavailable("node{} did not become the leader within {:.1f} s: {}", node,
                            std::chrono::duration<double>(timeout).count(), problem);
}

}  // namespace raftperf::cluster
