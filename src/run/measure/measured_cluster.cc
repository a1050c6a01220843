// SPDX-License-Identifier: Apache-2.0
#include "measure/measured_cluster.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <thread>
#include <utility>

#include "cluster/advertised_member.h"
#include "drivers/protocol.h"
#include "measure/session.h"
#include "record/secrets.h"

namespace raftperf::run {
namespace {

using cluster::NodeView;
using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;
using Contact = NodeView::Contact;

constexpr std::chrono::milliseconds kLeaderWait = 15s;
constexpr std::chrono::milliseconds kStep = 100ms;
// A server that was started at the same time as this run opens its port within this.
constexpr std::chrono::milliseconds kInVainWait = 2s;
constexpr std::chrono::milliseconds kTransferWait = 5s;
constexpr std::chrono::milliseconds kAnswerWait = 3s;
constexpr std::chrono::milliseconds kAskTimeout = 1s;

/// Whether no election among these nodes can bring a leader: nobody serves at any address, or
/// all follow a leader that is not one of them.
bool waits_in_vain(const std::vector<NodeView>& nodes) {
  return cluster::leader_outside(nodes) || std::ranges::all_of(nodes, [](const NodeView& node) {
           return node.contact == Contact::kGone;
         });
}

/// A service's own status page is not made to be polled: Consul's costs a node about 2 ms. A run
/// with faults asks more often again, because it times elections.
constexpr std::chrono::milliseconds kStatusPageInterval = 1037ms;

class Search {
 public:
  Search(const Plan& options, const std::vector<net::Endpoint>& nodes, cluster::EventLog& events,
         const Signals& signals, const cluster::Notice& notice)
      : options_(options),
        nodes_(nodes),
        status_nodes_(cluster::status_endpoints(nodes, options.status_port_offset)),
        events_(events),
        signals_(signals),
        notice_(notice) {}

  Result<FoundCluster> run(const Admission& admit) {
    if (options_.status_protocol.is_unreported()) {
      return find_untold("[leader] find = \"none\"", admit);
    }
    auto monitor = cluster::Monitor::start(options_.status_protocol, status_nodes_, events_, {});
    if (!monitor) {
      return find_untold(monitor.error(), admit);
    }
    found_.monitor = *std::move(monitor);
    probe_ = *cluster::ClusterProbe::create(options_.status_protocol, status_nodes_);
    const auto started = Clock::now();
    if (!wait_for_leader()) {
      if (signals_.stopping()) {
        return Error::interrupted("interrupted before there was a leader");
      }
      return Error::unavailable("no leader within {:.0f} s", load::seconds(Clock::now() - started))
          .advise(where_to_look());
    }
    TRY(admit(found_.monitor));
    if (options_.leader_wanted && options_.can_move_leader &&
        found_.monitor->current_leader().leader != *options_.leader_wanted) {
      move_leader(*options_.leader_wanted);
    }
    if (!options_.starts_nodes) {
      count_nodes_down();
    }
    found_.leader = found_.monitor->current_leader();
    if (!options_.starts_nodes) {
      found_.members = members_known_to(std::max(0, found_.leader.leader));
    }
    if (!options_.status_protocol.setting("status_path").empty()) {
      found_.monitor->set_calm_interval(kStatusPageInterval);
    }
    return std::move(found_);
  }

 private:
  Result<FoundCluster> find_untold(const std::string& reason, const Admission& admit) {
    probe_ = *cluster::ClusterProbe::create(cluster::kUnreportedState, nodes_);
    count_nodes_down();
    if (found_.nodes_down == nodes_.size()) {
      return Error::unavailable("no node responds: {}", probe_->problem(0));
    }
    notice_("leader detection is disabled: " + reason);
    TRY(admit(nullptr));
    return std::move(found_);
  }

  [[nodiscard]] std::vector<std::string> members_known_to(int node) const {
    const auto probes = cluster::make_probes(options_.status_protocol, status_nodes_);
    return voter_addresses(probes->at(static_cast<std::size_t>(node))->members(kAskTimeout));
  }

  /// In steps, so that an interrupted run does not sit it out.
  bool wait_for_leader() {
    const auto deadline = Clock::now() + kLeaderWait;
    auto in_vain_until = Clock::now() + kInVainWait;
    while (!found_.monitor->wait_for_leader(kStep)) {
      const auto now = Clock::now();
      const std::vector<NodeView> views = found_.monitor->nodes();
      if (options_.status_protocol.via_proxy &&
          std::ranges::count(views, Contact::kUnknown, &NodeView::contact) == 0 &&
          std::ranges::count(views, Contact::kAnswers, &NodeView::contact) > 0) {
        return true;  // The leader need not be among the given addresses.
      }
      if (!waits_in_vain(views)) {
        in_vain_until = now + kInVainWait;
      }
      if (signals_.stopping() || now >= std::min(deadline, in_vain_until)) {
        return false;
      }
    }
    return true;
  }

  /// With a leader there is a majority, and that can be measured.
  void count_nodes_down() {
    const std::vector<NodeView> views = probe_->look(kAnswerWait);
    const auto up = std::ranges::count(views, Contact::kAnswers, &NodeView::contact);
    found_.nodes_down = static_cast<std::uint32_t>(views.size()) - static_cast<std::uint32_t>(up);
    for (std::size_t node = 0; up > 0 && node < views.size(); ++node) {
      if (views[node].contact != Contact::kAnswers) {
        if (!found_.monitor) {
          events_.record(cluster::EventCode::kNotReachable, static_cast<int>(node),
                         probe_->problem(static_cast<int>(node)));
        }
        notice_(fmt::format("node{} is unavailable; measuring the others: {}", node,
                            probe_->problem(static_cast<int>(node))));
      } else if (views[node].last->is_learner) {
        notice_(fmt::format("node{} is a learner, which serves no clients", node));
      }
    }
  }

  [[nodiscard]] std::string where_to_look() {
    const std::vector<NodeView> views = probe_->look(kAskTimeout);
    const auto outside = cluster::leader_outside(views);
    std::string text;
    bool is_served = false;
    for (std::size_t node = 0; node < views.size(); ++node) {
      text += fmt::format("{}node{}: ", node == 0 ? "" : "; ", node);
      if (views[node].contact != Contact::kAnswers) {
        text += probe_->problem(static_cast<int>(node));
        is_served = is_served || net::connect_to(nodes_[node], kAskTimeout).ok();
      } else if (outside && views[node].last->leader == *outside) {
        text += fmt::format("names node{} of its cluster as leader, which --nodes does not have",
                            *outside);
      } else if (!options_.status_protocol.setting("is_leader").empty()) {
        text += "its status page does not match is_leader of the description";
      } else {
        text += "responds, but knows no leader";
      }
    }
    if (outside) {
      text += advise_on_members(views.front().last->cluster_id);
    }
    const auto& protocol = drivers::protocol_named(options_.status_protocol.protocol);
    if (is_served && !protocol.always_reports_state) {
      text +=
          ". To measure a service that does not report its status, set [leader] find = \"none\" in "
          "its description";
    }
    return record::without_credentials(text, options_.load.driver.settings);
  }

  /// For a leader that --nodes does not name. Recommends only addresses that work from here.
  [[nodiscard]] std::string advise_on_members(std::uint64_t cluster_id) const {
    const std::vector<std::string> all = members_known_to(0);
    const auto is_reached = [&](const std::string& member) {
      return !signals_.stopping() && reach_member(member, options_.status_protocol, cluster_id);
    };
    if (all.empty()) {
      return "";
    }
    return std::ranges::all_of(all, is_reached)
               ? fmt::format("; name all members: --nodes {}", fmt::join(all, ","))
               : "; not all addresses that the members advertise lead to them from here, as behind "
                 "mapped ports. List each member's address as seen from here in --nodes, or add "
                 "--send-to given to let these nodes forward";
  }

  void move_leader(int wanted) {
    const cluster::EventLog::PlannedScope planned(events_);
    events_.record(cluster::EventCode::kTransfer, wanted, "before the run");
    if (const auto moved = probe_->transfer_leader(wanted, kTransferWait); !moved) {
      notice_(moved.error());
      return;
    }
    if (options_.is_external) {
      notice_(fmt::format("moved the leader to node{} for --leader; it is not moved back", wanted));
    }
    // The monitor must have seen it before the run, else it would count as a change in it.
    const auto deadline = Clock::now() + kTransferWait;
    while (found_.monitor->current_leader().leader != wanted && Clock::now() < deadline) {
      std::this_thread::sleep_for(10ms);
    }
  }

  const Plan& options_;
  const std::vector<net::Endpoint>& nodes_;
  const std::vector<net::Endpoint> status_nodes_;
  cluster::EventLog& events_;
  const Signals& signals_;
  const cluster::Notice& notice_;
  std::optional<cluster::ClusterProbe> probe_;
  FoundCluster found_;
};

}  // namespace

Result<FoundCluster> find_cluster(const Plan& options, const std::vector<net::Endpoint>& nodes,
                                  cluster::EventLog& events, const Signals& signals,
                                  const cluster::Notice& notice, const Admission& admit) {
  return Search(options, nodes, events, signals, notice).run(admit);
}

}  // namespace raftperf::run
