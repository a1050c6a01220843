// SPDX-License-Identifier: Apache-2.0
#include "diagnose/causes.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "base/collections.h"
#include "diagnose/event_evidence.h"
#include "record/stall_wording.h"

namespace raftperf::diagnose {
namespace {

using namespace record::cause;

struct EventKind {
  std::string_view cause;
  std::string_view words;
};

// Where several fit, the earlier is the cause: a long pause can bring about an election.
constexpr std::array<EventKind, 6> kEventKinds{
    {{kGarbageCollection, "in a garbage collection pause"},
     {kDefragmentation, "during a defragmentation"},
     {kDiskSync, "in a slow disk sync"},
     {kElection, "during an election"},
     {kCompaction, "during a compaction"},
     {kSnapshot, "at a snapshot"}}};

/// Which nodes must stand still for the cluster to stand still.
class Quorum {
 public:
  explicit Quorum(const record::RunRecord& record)
      : nodes_(record.cluster.nodes.size()),
        is_spread_(record.workload && !record.workload->send_to.empty() &&
                   record.workload->send_to != "leader") {
    leaders_[0] = record.cluster.leader_at_start;
    for (const record::EventRecord& event : record.cluster.events) {
      if (event.code == "leader_changed") {
        leaders_[std::max(0.0, event.at_s)] = event.node;
      }
    }
  }

  [[nodiscard]] bool is_lost_without(const std::set<int>& nodes, double at_s) const {
    const auto& leader = std::prev(leaders_.upper_bound(std::max(0.0, at_s)))->second;
    return !nodes.empty() && (!leader || is_spread_ || nodes.contains(*leader) ||
                              nodes.contains(kWholeCluster) || 2 * nodes.size() >= nodes_);
  }

 private:
  std::size_t nodes_;
  bool is_spread_;  ///< Clients wait for any node.
  std::map<double, std::optional<int>> leaders_;
};

/// The most telling cause that, with those that tell more, accounts for the stall. A follower that
/// syncs is no cause while the leader waits for a CPU.
Attribution by_threads(const std::vector<ThreadEvidence>& threads, const Quorum& quorum,
                       Span stall) {
  std::map<int, Attribution> by_rank;
  for (std::size_t node = 0; node < threads.size(); ++node) {
    if (const auto clue = threads[node].during(stall)) {
      Attribution& same = by_rank[rank_of(clue->cause)];
      same.cause = clue->cause;
      same.nodes.insert(static_cast<int>(node));
      same.thread_words = clue->words;
    }
  }
  std::set<int> nodes;
  for (const auto& [rank, attribution] : by_rank) {
    if (quorum.is_lost_without(attribution.nodes, stall.from)) {
      return attribution;
    }
  }
  for (const auto& [rank, attribution] : by_rank) {
    nodes.insert(attribution.nodes.begin(), attribution.nodes.end());
    if (quorum.is_lost_without(nodes, stall.from)) {
      return attribution;
    }
  }
  return {};
}

Attribution with_events(Attribution seen, const std::vector<EventEvidence>& events,
                        const Quorum& quorum, Span stall) {
  // These come from outside and prolong whatever the node was doing.
  const bool is_external = seen.cause == kCpuWait || seen.cause == kSteal;
  if (seen.cause == kStopped) {
    return seen;
  }
  auto fits = to_vector<EventFit>(events, [&](const auto& each) { return each.fit(stall); });
  const std::string words = is_external ? "" : seen.thread_words;
  for (std::size_t i = 0; i < fits.size(); ++i) {
    if (quorum.is_lost_without(fits[i].exact, stall.from)) {
      return {.cause = kEventKinds.at(i).cause, .nodes = fits[i].exact, .thread_words = words};
    }
  }
  for (std::size_t i = 0; i < fits.size() && !is_external; ++i) {
    // A leader that hangs loses leadership; the election is then the consequence.
    const bool is_consequence = kEventKinds.at(i).cause == kElection && seen.cause != kUnexplained;
    if (!is_consequence && quorum.is_lost_without(fits[i].coincident, stall.from)) {
      return {.cause = kEventKinds.at(i).cause,
              .nodes = seen.nodes.empty() ? fits[i].coincident : seen.nodes,
              .thread_words = words};
    }
  }
  seen.beside_compaction = std::ranges::any_of(fits, &EventFit::is_unproven);
  return seen;
}

/// The nodes whose process did not exist at some time of the stall.
std::set<int> nodes_down(const record::ClusterRecord& cluster, Span stall) {
  std::set<int> nodes;
  for (const record::EventRecord& event : cluster.events) {
    if (event.node && event.code == "node_exited" && event.at_s < stall.to) {
      nodes.insert(*event.node);
    } else if (event.node && event.code == "node_started" && event.at_s < stall.from) {
      nodes.erase(*event.node);
    }
  }
  return nodes;
}

std::string node_words(std::set<int> nodes, const record::ClusterRecord& cluster) {
  nodes.erase(kWholeCluster);
  if (nodes.size() > 1 && nodes.size() == cluster.nodes.size()) {
    return "all nodes";
  }
  std::vector<std::string> names;
  names.reserve(nodes.size());
  for (const int node : nodes) {
    const bool leads = cluster.leader_changes == 0 && cluster.leader_at_start == node;
    names.push_back(fmt::format("node{}{}", node, leads ? " (leader)" : ""));
  }
  return fmt::format("{}", fmt::join(names, " and "));
}

}  // namespace

std::vector<Attribution> attribute(const std::vector<Stall>& stalls,
                                   const std::vector<ThreadEvidence>& threads,
                                   const record::RunRecord& record) {
  std::vector<Span> of_cluster;
  for (const Stall& stall : stalls) {
    if (!stall.is_foreign) {
      of_cluster.push_back({stall.from_s, stall.to_s});
    }
  }
  std::vector<EventEvidence> events;
  events.reserve(kEventKinds.size());
  for (const EventKind& kind : kEventKinds) {
    events.emplace_back(kind.cause, record.cluster.events, of_cluster, record.window.measure_s);
  }
  const Quorum quorum(record);
  std::vector<Attribution> attributions;
  attributions.reserve(stalls.size());
  for (const Stall& stall : stalls) {
    const Span span{stall.from_s, stall.to_s};
    if (stall.machine != nullptr) {
      attributions.push_back(
          {.cause = kMachine, .thread_words = machine_words(stall.machine->name) + " stood still"});
    } else {
      attributions.push_back(
          stall.is_foreign ? Attribution{.cause = kClient}
                           : with_events(by_threads(threads, quorum, span), events, quorum, span));
    }
    if (attributions.back().cause == kUnexplained) {
      if (auto down = nodes_down(record.cluster, span); quorum.is_lost_without(down, span.from)) {
        attributions.back() = {
            .cause = kDown, .nodes = std::move(down), .thread_words = "not running"};
      }
    }
  }
  return attributions;
}

std::string evidence_words(const std::vector<const Attribution*>& stalls,
                           const record::RunRecord& record, bool has_samples) {
  const std::string_view cause = stalls.front()->cause;
  if (cause == kClient) {
    return "the load generator itself did not run";
  }
  if (cause == kUnexplained && std::ranges::any_of(stalls, &Attribution::beside_compaction)) {
    return "unexplained: a compaction ran meanwhile, but no other one had such a stall";
  }
  if (cause == kUnexplained) {
    return has_samples ? "unexplained: nothing unusual in the nodes' threads and events"
                       : "unexplained: the nodes' threads were not sampled";
  }
  std::set<int> nodes;
  std::map<std::string, std::size_t> counts;
  for (const Attribution* stall : stalls) {
    nodes.insert(stall->nodes.begin(), stall->nodes.end());
    counts[stall->thread_words] += stall->thread_words.empty() ? 0U : 1U;
  }
  const auto& [thread_words, count] =
      *std::ranges::max_element(counts, {}, [](const auto& each) { return each.second; });
  const auto* kind = std::ranges::find(kEventKinds, cause, &EventKind::cause);
  const bool is_event = kind != kEventKinds.end() && (cause != kDiskSync || count == 0);
  std::vector<std::string> parts{node_words(std::move(nodes), record.cluster),
                                 !is_event || 3 * count >= stalls.size() ? thread_words : "",
                                 std::string(is_event ? kind->words : "")};
  std::erase(parts, "");
  return fmt::format("{}", fmt::join(parts, ", "));
}

}  // namespace raftperf::diagnose
