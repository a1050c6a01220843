// SPDX-License-Identifier: Apache-2.0
#include "measure/measured_cluster.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/nearest.h"
#include "base/units.h"
#include "measure/session.h"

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
    if (options_.status_protocol == cluster::kUntoldState) {
      return find_untold("[leader] find = \"none\"");
    }
    auto monitor = cluster::Monitor::start(options_.status_protocol, status_nodes_, events_, {});
    if (!monitor) {
      return find_untold(monitor.error());
    }
    found_.monitor = *std::move(monitor);
    probe_ = *cluster::ClusterProbe::create(options_.status_protocol, status_nodes_);
    const auto started = Clock::now();
    if (!wait_for_leader()) {
      if (signals_.stopping()) {
        return Error{"interrupted before there was a leader"};
      }
      return Error{describe_no_leader(Clock::now() - started)};
    }
    TRY(admit(found_.monitor));
    if (options_.leader_wanted &&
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
    return std::move(found_);
  }

 private:
  Result<FoundCluster> find_untold(const std::string& reason) {
    probe_ = *cluster::ClusterProbe::create(cluster::kUntoldState, nodes_);
    count_nodes_down();
    if (found_.nodes_down == nodes_.size()) {
      return Error{fmt::format("no node answers: {}", probe_->problem(0))};
    }
    notice_("who leads and what is applied stay unknown: " + reason);
    return std::move(found_);
  }

  [[nodiscard]] std::vector<std::string> members_known_to(int node) const {
    const auto probes = cluster::make_probes(options_.status_protocol, status_nodes_);
    return probes->at(static_cast<std::size_t>(node))->members(kAskTimeout);
  }

  /// In steps, so that an interrupted run does not sit it out.
  bool wait_for_leader() {
    const auto deadline = Clock::now() + kLeaderWait;
    auto in_vain_until = Clock::now() + kInVainWait;
    while (!found_.monitor->wait_for_leader(kStep)) {
      const auto now = Clock::now();
      if (!waits_in_vain(found_.monitor->nodes())) {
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
        notice_(fmt::format("node{} is missing, and the others are measured: {}", node,
                            probe_->problem(static_cast<int>(node))));
      }
    }
  }

  [[nodiscard]] std::string describe_no_leader(Clock::duration waited) {
    const std::vector<NodeView> views = probe_->look(kAskTimeout);
    const auto outside = cluster::leader_outside(views);
    std::string text =
        fmt::format("no leader within {:.0f} s", std::chrono::duration<double>(waited).count());
    bool is_served = false;
    for (std::size_t node = 0; node < views.size(); ++node) {
      text += fmt::format("; node{}: ", node);
      if (views[node].contact != Contact::kAnswers) {
        text += probe_->problem(static_cast<int>(node));
        is_served = is_served || net::connect_to(nodes_[node], kAskTimeout).ok();
      } else if (outside && views[node].last->leader == *outside) {
        text += fmt::format("names node{} of its cluster as leader, which --nodes does not have",
                            *outside);
      } else {
        text += "answers, and knows no leader";
      }
    }
    if (const auto all = outside ? members_known_to(0) : std::vector<std::string>(); !all.empty()) {
      text += fmt::format("; name all members: --nodes {}", fmt::join(all, ","));
    }
    // Each etcd and each ZooKeeper tells its state: then it is none, or refuses us.
    const std::string& protocol = options_.status_protocol;
    if (is_served && !protocol.starts_with(cluster::kEtcdState) && protocol != "zookeeper") {
      text += fmt::format(
          ". A service that does not tell its state is measured with [leader] find = \"none\" in "
          "systems/{}/system.toml",
          options_.system);
    }
    return text;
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

namespace {

constexpr std::chrono::milliseconds kLeaderStep{10};

using Action = cluster::NodeControl::Action;

struct NamedFault {
  std::string_view name;
  Fault::Kind kind;
  Fault::Victim victim;
};

constexpr std::array<NamedFault, 4> kFaults{
    {{"kill-leader", Fault::Kind::kKill, Fault::Victim::kLeader},
     {"stop-leader", Fault::Kind::kStop, Fault::Victim::kLeader},
     {"kill-follower", Fault::Kind::kKill, Fault::Victim::kFollower},
     {"stop-follower", Fault::Kind::kStop, Fault::Victim::kFollower}}};

Error not_a_fault(std::string_view problem) {
  return Error{fmt::format("{}; examples: kill-leader@5s, stop-leader@5s+500ms", problem)};
}

}  // namespace

Result<Fault> Fault::parse(std::string_view text) {
  const std::size_t at = text.find('@');
  const std::string_view name = text.substr(0, at);
  std::array<std::string_view, kFaults.size()> names;
  const NamedFault* known = nullptr;
  for (std::size_t i = 0; i < kFaults.size(); ++i) {
    names[i] = kFaults[i].name;
    known = kFaults[i].name == name ? &kFaults[i] : known;
  }
  if (known == nullptr) {
    return not_a_fault(
        fmt::format("one of {}{}", fmt::join(names, ", "), did_you_mean(name, names)));
  }
  if (at == std::string_view::npos) {
    return not_a_fault("its time after the start of the window is missing");
  }
  const std::string_view times = text.substr(at + 1);
  const std::size_t plus = times.find('+');
  const auto after = parse_duration(times.substr(0, plus));
  if (!after) {
    return not_a_fault("no time follows the @");
  }
  Fault fault{.kind = known->kind, .victim = known->victim, .after = *after};
  if (plus != std::string_view::npos) {
    const auto length = parse_duration(times.substr(plus + 1));
    if (!length) {
      return not_a_fault("no time follows the +");
    }
    fault.length = *length;
  } else if (fault.kind == Kind::kStop) {
    return not_a_fault("how long the node stands still is missing");
  }
  return fault;
}

Result<void> Fault::check(load::Duration window, int nodes) const {
  if (after >= window) {
    return not_a_fault(fmt::format("the run measures for {} s only",
                                   std::chrono::duration<double>(window).count()));
  }
  if (victim == Victim::kFollower && nodes == 1) {
    return Error{"a cluster of one node has no follower"};
  }
  return {};
}

FaultInjector::FaultInjector(const Fault& fault, cluster::NodeControl& nodes, Afterwards afterwards,
                             const cluster::Monitor& monitor, cluster::EventLog& log)
    : fault_(fault),
      nodes_(nodes),
      afterwards_(afterwards),
      monitor_(monitor),
      log_(log),
      thread_([this] { run(); }) {}

FaultInjector::~FaultInjector() {
  {
    const std::lock_guard lock(mutex_);
    ending_ = true;
  }
  changed_.notify_all();
  thread_.join();
}

void FaultInjector::window_started() {
  {
    const std::lock_guard lock(mutex_);
    window_start_ = Clock::now();
  }
  changed_.notify_all();
}

FaultInjector::Outcome FaultInjector::settle() {
  const std::lock_guard lock(mutex_);
  settled_ = true;
  changed_.notify_all();
  return outcome_;
}

bool FaultInjector::wait_until(Clock::time_point time) {
  std::unique_lock lock(mutex_);
  return !changed_.wait_until(lock, time, [this] { return is_over(); });
}

std::optional<int> FaultInjector::choose_victim() {
  int leader = monitor_.current_leader().leader;
  while (leader < 0) {
    if (!wait_until(Clock::now() + kLeaderStep)) {
      return std::nullopt;
    }
    leader = monitor_.current_leader().leader;
  }
  return fault_.victim == Fault::Victim::kLeader
             ? leader
             : (leader + 1) % static_cast<int>(nodes_.keepers().nodes.size());
}

void FaultInjector::relieve(int node) {
  const bool is_stop = fault_.kind == Fault::Kind::kStop;
  const auto relieved = nodes_.act(node, is_stop ? Action::kContinue : Action::kStart);
  if (!relieved && !is_stop) {  // One that was stopped has gone, which is an event already.
    log_.record(cluster::EventCode::kNote, node, "did not start again: " + relieved.error());
  }
}

void FaultInjector::run() {
  Clock::time_point start;
  {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return is_over() || window_start_; });
    if (is_over()) {
      return;
    }
    start = *window_start_;
  }
  if (!wait_until(start + fault_.after)) {
    return;
  }
  {
    const std::lock_guard lock(mutex_);
    outcome_.problem = "no node was known to lead";
  }
  const auto victim = choose_victim();
  if (!victim) {
    return;
  }
  const cluster::EventLog::PlannedScope planned(log_);
  {
    // Claimed before it is done: the verification must not meet a fault that begins late.
    const std::lock_guard lock(mutex_);
    if (is_over()) {
      return;
    }
    outcome_ = {
        .happened = true, .leader_changes_before = monitor_.leader_changes(), .problem = ""};
  }
  const bool is_stop = fault_.kind == Fault::Kind::kStop;
  if (const auto struck = nodes_.act(*victim, is_stop ? Action::kStop : Action::kKill); !struck) {
    const std::lock_guard lock(mutex_);
    outcome_ = {.happened = false, .leader_changes_before = 0, .problem = struck.error()};
    return;
  }
  const bool in_time = fault_.length && wait_until(Clock::now() + *fault_.length);
  if (in_time || is_stop) {
    relieve(*victim);
  }
  {
    // The recovery belongs to the fault.
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return ending_; });
  }
  if (!in_time && !is_stop && afterwards_ == Afterwards::kAllNodes) {
    relieve(*victim);
  }
}

}  // namespace raftperf::run
