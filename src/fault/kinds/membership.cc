// SPDX-License-Identifier: Apache-2.0
//
// Replaces or adds a member as etcd's manual describes it: remove the old one, add a learner, start
// it without data, and promote it once it has caught up.
#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "fault/effect.h"

namespace raftperf::fault {
namespace {

using namespace std::chrono_literals;
using cluster::NodeView;
using Clock = std::chrono::steady_clock;

constexpr std::string_view kWithTransfer = "transfer";
constexpr auto kChangeTimeout = 2s;
constexpr auto kChangePause = 50ms;
constexpr auto kHandoverPatience = 10s;

bool responds(const NodeView& view) {
  return view.is_voter() && view.contact == NodeView::Contact::kAnswers;
}

/// How many more voters may fail; negative once the quorum is lost.
std::ptrdiff_t tolerance_of(const std::vector<NodeView>& views) {
  return std::ranges::count_if(views, responds) -
         static_cast<std::ptrdiff_t>(cluster::count_voters(views) / 2 + 1);
}

double seconds_since(Clock::time_point time) {
  return std::chrono::duration<double>(Clock::now() - time).count();
}

/// With a target it replaces that node on its machine; without one it adds the next spare node.
class MemberChange final : public Effect {
 public:
  using Effect::Effect;

  Result<void> inject() override {
    node_ = targets_.empty() ? static_cast<int>(views().size()) : targets_[0];
    if (node_ >= std::ssize(controls_.peers)) {
      return Error{"no spare node is left"};
    }
    const auto done = change();
    if (!done && (steps_.empty() || controls_.is_interrupted())) {
      return steps_.empty() ? done : Result<void>();
    }
    if (!done) {
      log(cluster::EventCode::kChangeAbandoned, node_,
          fmt::format("{} was not completed: {}", fault_.text, done.error()));
    }
    return {};
  }

  [[nodiscard]] bool removes_node() const override { return true; }

 private:
  [[nodiscard]] std::vector<NodeView> views() const { return controls_.monitor->nodes(); }

  Result<void> change() {
    if (fault_.argument == kWithTransfer) {
      TRY(hand_over());
    }
    std::chrono::duration<double> exposed{0};
    std::jthread sampler([this, &exposed](const std::stop_token& stop) {
      for (auto before = Clock::now(); !stop.stop_requested(); std::this_thread::sleep_for(5ms)) {
        const auto since = Clock::now() - std::exchange(before, Clock::now());
        exposed += tolerance_of(views()) <= 0 ? since : Clock::duration{0};
      }
    });
    TRY(targets_.empty() ? Result<void>() : remove());
    const SnapshotWatch snapshots(controls_.snapshots, {node_}, SnapshotWatch::Process::kRestarts);
    TRY_ASSIGN(const std::uint64_t id, add());
    const std::size_t added = steps_.size() - 1;
    const Clock::time_point began = steps_[added].time;
    TRY(insist("promotion",
               [&](cluster::StatusProbe& probe) { return probe.promote(id, kChangeTimeout); }));
    const double promoted_s = seconds_since(began);
    sampler = {};
    note("promoted", "");
    TRY(await_service());
    record::FaultRecord& row = steps_[added].record;
    row.catch_up_s = seconds_since(began);
    row.joined = {.promoted_s = promoted_s, .exposed_s = exposed.count()};
    const auto installed = snapshots.installed();
    row.returned = installed ? record::ReturnRecord{.snapshots = *installed}
                             : record::ReturnRecord{.snapshots_unknown = installed.error()};
    // The next fault and the checks after the load rely on the monitor.
    return repeat("the new member's status", [this]() -> Result<void> {
      const std::vector<NodeView> all = views();
      const auto node = static_cast<std::size_t>(node_);
      return node < all.size() && responds(all[node]) ? Result<void>() : Error{"no response"};
    });
  }

  Result<void> hand_over() {
    TRY_ASSIGN(const int successor, other_voter());
    TRY_ASSIGN(auto probe,
               cluster::ClusterProbe::create(controls_.status, controls_.monitor->addresses()));
    attempt_ = Step::now(controls_.monitor);
    controls_.log.record(cluster::EventCode::kTransfer, successor, fault_.text);
    TRY(probe.transfer_leader(successor, kHandoverPatience));
    const Step transfer = attempt_;
    TRY(repeat("the transfer", [&]() -> Result<void> {
      const bool is_seen = controls_.monitor->current_leader().leader == successor;
      return is_seen ? Result<void>() : Error{"the new leader did not respond"};
    }));
    attempt_ = transfer;
    note("transferred", fmt::format("node{} leads", successor));
    return {};
  }

  Result<void> remove() {
    const auto node = static_cast<std::size_t>(node_);
    const std::uint64_t id = views()[node].last.value_or(cluster::NodeStatus()).member_id;
    TRY(insist("the removal", [&](cluster::StatusProbe& probe) {
      return probe.remove_member(id, kChangeTimeout);
    }));
    note("removed", "");
    steps_.back().is_event = true;
    return repeat("the removal", [&]() -> Result<void> {
      const bool is_seen = views()[node].membership == NodeView::Membership::kRemoved;
      return is_seen ? Result<void>() : Error{"the member is still listed"};
    });
  }

  Result<std::uint64_t> add() {
    cluster::Admitted learner;
    TRY(insist("adding the learner", [&](cluster::StatusProbe& probe) -> Result<void> {
      TRY_ASSIGN(learner, probe.add_learner(node_, controls_.peers[static_cast<std::size_t>(node_)],
                                            kChangeTimeout));
      return {};
    }));
    // A removed member ends by itself, but may not have yet.
    (void)controls_.nodes.act(node_, cluster::NodeControl::Action::kKill);
    note("added", "");
    steps_.back().record.healing = true;
    steps_.back().is_event = targets_.empty();
    TRY(controls_.nodes.act(node_, cluster::NodeControl::Action::kJoin, learner.members));
    started_ = Clock::now();
    return learner.id;
  }

  Result<void> await_service() {
    const net::Endpoint& address = controls_.snapshots.clients.at(static_cast<std::size_t>(node_));
    TRY_ASSIGN(const auto probes, cluster::make_probes(controls_.status, {address}));
    return repeat("the first read", [&] { return probes.front()->read(kChangeTimeout); });
  }

  /// The leader, unless that is the node itself.
  [[nodiscard]] Result<int> other_voter() const {
    const std::vector<NodeView> all = views();
    const int leader = std::max(0, controls_.monitor->current_leader().leader);
    for (int i = 0; i < std::ssize(all); ++i) {
      const int node = (leader + i) % static_cast<int>(all.size());
      if (node != node_ && responds(all[static_cast<std::size_t>(node)])) {
        return node;
      }
    }
    return Error{"no other member responds"};
  }

  /// A cluster refuses a change while a member is down, and for some seconds after it is back.
  template <typename Request>
  Result<void> insist(std::string_view what, const Request& request) {
    return repeat(what, [&]() -> Result<void> {
      TRY_ASSIGN(const int node, other_voter());
      const net::Endpoint address = controls_.monitor->addresses()[static_cast<std::size_t>(node)];
      TRY_ASSIGN(const auto probes, cluster::make_probes(controls_.status, {address}));
      return request(*probes.front());
    });
  }

  template <typename Attempt>
  Result<void> repeat(std::string_view what, const Attempt& attempt) {
    for (;; std::this_thread::sleep_for(kChangePause)) {
      attempt_ = Step::now(controls_.monitor);
      Result<void> done = attempt();
      if (done || controls_.is_interrupted()) {
        return done;
      }
      const std::vector<NodeView> all = views();
      const bool is_joining = started_ && Clock::now() < *started_ + controls_.patience;
      if (controls_.is_overdue() && tolerance_of(all) < 0) {
        return Error{fmt::format("the quorum was lost: {} of {} voters responded",
                                 std::ranges::count_if(all, responds), cluster::count_voters(all))};
      }
      if (controls_.is_overdue() && !is_joining) {
        return Error{fmt::format("{} did not succeed: {}", what, controls_.redact(done.error()))};
      }
    }
  }

  /// Adds a step, at the time of the attempt that succeeded.
  void note(std::string action, std::string evidence) {
    log(cluster::EventCode::kFaultInjected, node_, fault_.text + ": " + action);
    steps_.push_back(attempt_);
    steps_.back().record = {.fault = fault_.text,
                            .nodes = {node_},
                            .confirmed = true,
                            .evidence = std::move(evidence),
                            .action = std::move(action),
                            .id = id_,
                            .is_instant = true};
  }

  int node_ = -1;
  Step attempt_;
  std::optional<Clock::time_point> started_;  ///< The new member.
};

Result<void> parse_replacement(Fault& fault) {
  return fault.argument.empty() || fault.argument == kWithTransfer
             ? Result<void>()
             : Error{"only `transfer` may follow the colon"};
}

Result<void> check_replacement(const Fault& /*fault*/, int nodes) {
  return nodes > 1 ? Result<void>() : Error{"the only member cannot be removed; use add-learner"};
}

}  // namespace

extern const Kind kReplacement{.needs = {.membership = true},
                               .heals = false,
                               .parse = parse_replacement,
                               .check = check_replacement,
                               .make = make_effect<MemberChange>};
extern const Kind kNewMember{.needs = {.membership = true, .spare_node = true},
                             .heals = false,
                             .make = make_effect<MemberChange>};

}  // namespace raftperf::fault
