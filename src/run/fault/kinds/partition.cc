// SPDX-License-Identifier: Apache-2.0
//
// Faults that cut a set of links: any set, and the partial partitions of the OmniPaxos evaluation.
#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "fault/effect.h"
#include "fault/link_set.h"

namespace raftperf::fault {

extern const Kind kPacketDrop;

namespace {

using namespace std::chrono_literals;

constexpr int kChainNodes = 3;
constexpr int kStarNodes = 5;

/// Its only target is the leader, if the links depend on it. Its record names their ends.
class Partition : public Effect {
 public:
  using Effect::Effect;

  Result<void> inject() override {
    log(cluster::EventCode::kFaultInjected);
    return cut(links_);
  }

  Result<void> heal() override {
    log(cluster::EventCode::kFaultHealed);
    std::uint64_t dropped = 0;
    // The first links last, so that no other partition arises on the way back.
    for (auto stages = std::move(stages_); !stages.empty(); stages.pop_back()) {
      TRY_ASSIGN(const std::uint64_t count, stages.back().undo());
      dropped += count;
    }
    injection_.confirmed = dropped > 0;
    injection_.evidence = fmt::format("{} packets dropped on {}", dropped, links_text(links_));
    return {};
  }

 protected:
  [[nodiscard]] int nodes() const { return static_cast<int>(controls_.clients.size()); }
  [[nodiscard]] int leader() const { return targets_.empty() ? 0 : targets_[0]; }
  /// The follower that still reaches a majority in the published scenarios.
  [[nodiscard]] int hub() const { return (leader() + 1) % nodes(); }

  [[nodiscard]] LinkSet links_without_hub() const {
    std::vector<int> others;
    for (int node = 0; node < nodes(); ++node) {
      if (node != hub()) {
        others.push_back(node);
      }
    }
    return links_among(others);
  }

  /// Sets all links that will be cut. Called by the constructor.
  void choose(LinkSet links) {
    links_ = std::move(links);
    injection_.nodes = ends_of(links_);
    healing_.nodes = injection_.nodes;
  }

  /// Adds to what is cut. After an Error nothing is.
  Result<void> cut(const LinkSet& links) {
    auto stages = std::exchange(stages_, {});
    if (links.empty()) {
      return Error::unavailable("both ends of its links were the same node");
    }
    const cluster::Keepers& keepers = controls_.nodes.keepers();
    for (const int node : ends_of(links)) {
      if (!keepers.nodes.at(static_cast<std::size_t>(node))) {
        return Error::unsupported("node{} has no supervisor", node);
      }
    }
    TRY_ASSIGN(auto stage, SupervisedFault::apply(keepers, drop_commands(links, 1000, keepers)));
    stages.push_back(std::move(stage));
    stages_ = std::move(stages);
    return {};
  }

  void abandon() { stages_.clear(); }

 private:
  LinkSet links_;
  std::vector<SupervisedFault> stages_;
};

class Cut final : public Partition {
 public:
  Cut(const Fault& fault, std::vector<int> chosen, const Controls& controls)
      : Partition(fault, std::move(chosen), controls) {
    choose(LinkPattern::parse(fault.argument)->resolve(leader(), nodes()));
  }
};

class Chained final : public Partition {
 public:
  Chained(const Fault& fault, std::vector<int> chosen, const Controls& controls)
      : Partition(fault, std::move(chosen), controls) {
    choose(links_among({leader(), (leader() + 2) % nodes()}));
  }
};

class QuorumLoss final : public Partition {
 public:
  QuorumLoss(const Fault& fault, std::vector<int> chosen, const Controls& controls)
      : Partition(fault, std::move(chosen), controls) {
    choose(links_without_hub());
  }
};

/// Quorum loss after the hub has lost the leader and missed a committed entry.
class ConstrainedElection final : public Partition {
 public:
  ConstrainedElection(const Fault& fault, std::vector<int> chosen, const Controls& controls)
      : Partition(fault, std::move(chosen), controls) {
    LinkSet all = links_without_hub();
    all.merge(links_among({leader(), hub()}));
    choose(std::move(all));
  }

  Result<void> inject() override {
    log(cluster::EventCode::kFaultInjected);
    TRY(cut(links_among({leader(), hub()})));
    if (!await_commit()) {
      abandon();
      return Error::invalid(
          "the leader committed nothing without its follower, so no log became stale");
    }
    return cut(links_without_hub());
  }

 private:
  /// Whether the leader's index has advanced. Ends well within an election timeout if it does, so
  /// that the hub does not start an election while the others are still connected.
  [[nodiscard]] bool await_commit() const {
    using Clock = std::chrono::steady_clock;
    // The time for the entries that the hub received before the cut.
    constexpr auto kDrain = 150ms;
    const auto drained = Clock::now() + kDrain;
    std::optional<std::uint64_t> first;
    for (; Clock::now() < drained + 10s && !controls_.is_overdue();
         std::this_thread::sleep_for(10ms)) {
      const auto view = controls_.monitor->nodes().at(static_cast<std::size_t>(leader()));
      if (!view.last || view.asked < drained) {
        continue;
      }
      const std::uint64_t index = std::max(view.last->commit_index, view.last->applied_index);
      if (index == 0 || index > first.value_or(index)) {
        return true;  // Without an index the time that has passed has to do.
      }
      first = index;
    }
    return false;
  }
};

Result<void> parse_links(Fault& fault) {
  TRY(LinkPattern::parse(fault.argument));
  return {};
}

Result<void> check_size(const Fault& fault, int nodes, int least) {
  if (nodes < least) {
    return Error::invalid("{} needs at least {} nodes, not {}", fault.name, least, nodes)
        .advise("use a larger cluster");
  }
  return {};
}

Result<void> check_links(const Fault& fault, int nodes) {
  return check_size(fault, nodes, LinkPattern::parse(fault.argument)->nodes_min());
}

Result<void> check_star(const Fault& fault, int nodes) {
  return check_size(fault, nodes, kStarNodes);
}

Result<void> check_chain(const Fault& /*fault*/, int nodes) {
  if (nodes != kChainNodes) {
    return Error::invalid("chained needs {} nodes, not {}", kChainNodes, nodes)
        .advise("use cut-link");
  }
  return {};
}

Result<void> prepare_filters(const Fault& fault, const Controls& controls) {
  return kPacketDrop.prepare(fault, controls);
}

bool names_only_nodes(const Fault& fault) {
  return !fault.argument.empty() && !LinkPattern::parse(fault.argument)->has_roles();
}

Targets choose_leader(const Fault& fault, const Candidates& candidates) {
  if (names_only_nodes(fault)) {
    return std::vector<int>();
  }
  return candidates.leader < 0 ? std::nullopt : Targets(std::vector{candidates.leader});
}

}  // namespace

extern const Kind kCut{.needs = {.packet_filter = true},
                       .tests = "partitions",
                       .parse = parse_links,
                       .check = check_links,
                       .prepare = prepare_filters,
                       .is_leaderless = names_only_nodes,
                       .choose = choose_leader,
                       .make = make_effect<Cut>};
extern const Kind kChained{.needs = {.packet_filter = true},
                           .is_scenario = true,
                           .tests = "partitions",
                           .check = check_chain,
                           .prepare = prepare_filters,
                           .choose = choose_leader,
                           .make = make_effect<Chained>};
extern const Kind kQuorumLoss{.needs = {.packet_filter = true, .cluster_size = kStarNodes},
                              .is_scenario = true,
                              .tests = "partitions",
                              .check = check_star,
                              .prepare = prepare_filters,
                              .choose = choose_leader,
                              .make = make_effect<QuorumLoss>};
extern const Kind kConstrainedElection{.needs = {.packet_filter = true, .cluster_size = kStarNodes},
                                       .is_scenario = true,
                                       .tests = "partitions",
                                       .check = check_star,
                                       .prepare = prepare_filters,
                                       .choose = choose_leader,
                                       .make = make_effect<ConstrainedElection>};

}  // namespace raftperf::fault
