// SPDX-License-Identifier: Apache-2.0
#include "judge/account.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace raftperf::judge {
namespace {

using cluster::Event;
using cluster::EventCode;

bool can_vote(const NodeAccount& node) {
  return node.role == NodeAccount::Role::kVoter && node.process == NodeAccount::Process::kRunning;
}

class Accountant {
 public:
  Accountant(std::span<const Event> events, const Layout& layout)
      : events_(events),
        layout_(layout),
        account_{.nodes = std::vector<NodeAccount>(layout.nodes)} {}

  Account read() && {
    for (const Event& event : events_) {
      const double at_s = std::chrono::duration<double>(event.time - layout_.window_start).count();
      take_step(event, at_s);
      if (!event.node) {
        continue;
      }
      NodeAccount& node = node_of(*event.node);
      const bool could_vote = can_vote(node);
      take_order(event, at_s, node);
      take_observation(event, at_s, node);
      if (could_vote && !can_vote(node)) {
        node.absences.push_back({.from_s = at_s});
      } else if (!could_vote && can_vote(node) && !node.absences.empty()) {
        node.absences.back().until_s = at_s;
      }
    }
    return std::move(account_);
  }

 private:
  using Process = NodeAccount::Process;
  using Role = NodeAccount::Role;

  NodeAccount& node_of(int number) {
    const auto index = static_cast<std::size_t>(number);
    if (index >= account_.nodes.size()) {
      account_.nodes.resize(index + 1, {.process = Process::kEnded, .role = Role::kNoMember});
    }
    return account_.nodes[index];
  }

  void take_step(const Event& event, double at_s) {
    const auto known = faults_by_id_.find(event.fault.id);
    const bool is_known = known != faults_by_id_.end();
    switch (event.code) {
      case EventCode::kFaultInjected:
        if (event.fault.nature != cluster::FaultNature::kInstant) {
          faults_by_id_[event.fault.id] = account_.faults.size();
          account_.faults.push_back({.tag = event.fault, .in_force = {.from_s = at_s}});
        }
        break;
      case EventCode::kFaultHealed:
        if (is_known) {
          account_.faults[known->second].in_force.until_s = at_s;
        }
        break;
      case EventCode::kFaultMet:
        if (is_known && event.node) {
          account_.faults[known->second].met_until_s[*event.node] = at_s;
        }
        return;
      case EventCode::kHealingAbandoned:
      case EventCode::kRejoinAbandoned:
      case EventCode::kChangeAbandoned:
      case EventCode::kServiceAbandoned:
      case EventCode::kMembersDiffer:
        account_.abandoned.push_back({event.code, event.node, at_s, event.detail});
        return;
      case EventCode::kFaultStop:
      case EventCode::kFaultContinue:
      case EventCode::kFaultKill:
      case EventCode::kFaultTerminate:
        break;
      case EventCode::kNodeStarted:
        if (account_.last_step_s) {
          break;
        }
        return;
      default:
        return;
    }
    account_.last_step_s = at_s;
  }

  /// What raftperf did to the node.
  void take_order(const Event& event, double at_s, NodeAccount& node) {
    const bool has_process = node.process != Process::kEnded && node.process != Process::kExited;
    if (event.code == EventCode::kFaultStop && node.process == Process::kRunning) {
      node.process = Process::kPaused;
    } else if (event.code == EventCode::kFaultContinue && node.process == Process::kPaused) {
      node.process = Process::kRunning;
    } else if (event.code == EventCode::kFaultKill && has_process) {
      node.process = Process::kEnded;
    } else if (event.code == EventCode::kFaultTerminate && has_process) {
      node.process = Process::kEnded;
      terminated_s_[event.node.value()] = at_s;
    } else if (event.code == EventCode::kNodeStarted && !has_process) {
      node.process = Process::kRestarting;
      node.restarted_s = at_s;
    }
  }

  /// What the node, or its cluster, did.
  void take_observation(const Event& event, double at_s, NodeAccount& node) {
    switch (event.code) {
      case EventCode::kNodeExited:
        take_exit(event, at_s, node);
        break;
      case EventCode::kNotReachable:
        node.silent_since_s = at_s;
        if (node.process == Process::kRunning && !layout_.were_started &&
            at_s < layout_.load_start_s) {
          node.process = Process::kOff;
        }
        break;
      case EventCode::kMemberAdded:
        take_votes(event, node);
        node.process = node.process == Process::kEnded ? Process::kRunning : node.process;
        [[fallthrough]];  // The list has its address only once it has started.
      case EventCode::kReachable:
        node.silent_since_s.reset();
        if (node.process == Process::kRestarting || node.process == Process::kOff) {
          node.process = Process::kRunning;
          node.has_torn_write = false;
        }
        break;
      case EventCode::kWriteTorn:
        node.has_torn_write = true;
        break;
      case EventCode::kSyncRetried:
        node.retried_sync_s = node.retried_sync_s.value_or(at_s);
        break;
      case EventCode::kMemberPromoted:
      case EventCode::kMemberDemoted:
        take_votes(event, node);
        break;
      case EventCode::kMemberRemoved:
        node.role = Role::kNoMember;
        node.silent_since_s.reset();
        break;
      default:
        break;
    }
  }

  static void take_votes(const Event& event, NodeAccount& node) {
    node.votes = event.votes;
    node.role = event.votes == 0 ? Role::kLearner : Role::kVoter;
  }

  void take_exit(const Event& event, double at_s, NodeAccount& node) {
    ExitAccount exit{.node = event.node.value(),
                     .at_s = at_s,
                     .manner = cluster::manner_of_exit(event.detail),
                     .how = event.exit};
    const auto terminated = terminated_s_.extract(exit.node);
    if (event.origin == cluster::EventOrigin::kPlanned || follows_removal(event)) {
      // News of a kill may arrive after the restart has begun.
      node.process = node.process == Process::kRestarting ? node.process : Process::kEnded;
      if (terminated) {
        exit.occasion = ExitAccount::Occasion::kAfterSigterm;
        exit.after_s = at_s - terminated.mapped();
        account_.exits.push_back(std::move(exit));
      }
      return;
    }
    const bool refuses = node.has_torn_write && event.exit.may_be_deliberate();
    if (refuses || node.process == Process::kRestarting) {
      exit.occasion =
          refuses ? ExitAccount::Occasion::kAfterTornWrite : ExitAccount::Occasion::kAtRestart;
    }
    node.process = refuses ? Process::kEnded : Process::kExited;
    if (!event.exit.taken_port) {
      account_.exits.push_back(std::move(exit));
    }
  }

  /// Whether the node stopped because it was no longer a member.
  [[nodiscard]] bool follows_removal(const Event& exit) const {
    bool is_removed = false;
    for (const Event& event : events_) {
      if (event.node != exit.node || event.time > exit.time + cluster::kRemovalNoticedWithin) {
        continue;
      }
      if (event.code == EventCode::kMemberRemoved) {
        is_removed = true;
      } else if (event.code == EventCode::kNodeStarted && event.time <= exit.time) {
        is_removed = false;
      }
    }
    return is_removed;
  }

  std::span<const Event> events_;
  const Layout& layout_;
  Account account_;
  std::map<int, std::size_t> faults_by_id_;
  std::map<int, double> terminated_s_;  ///< Of the nodes that have yet to obey a SIGTERM.
};

}  // namespace

std::vector<int> Account::survivors() const {
  std::vector<int> found;
  for (int number = 0; number < std::ssize(nodes); ++number) {
    const NodeAccount& node = nodes[static_cast<std::size_t>(number)];
    const bool has_run_on = std::ranges::any_of(faults, [&](const FaultAccount& fault) {
      const auto met = fault.met_until_s.find(number);
      return met != fault.met_until_s.end() && node.restarted_s < met->second;
    });
    if (has_run_on && node.should_answer()) {
      found.push_back(number);
    }
  }
  return found;
}

bool Account::is_meant_to_serve() const {
  return std::ranges::all_of(std::array{1, 2}, [this](int set) {
    int surplus = 0;
    for (const NodeAccount& node : nodes) {
      if (node.role == NodeAccount::Role::kVoter && (node.votes & set) != 0) {
        surplus += node.should_be_up() ? 1 : -1;
      }
    }
    return surplus > 0;
  });
}

Account account_of(std::span<const Event> events, const Layout& layout) {
  return Accountant(events, layout).read();
}

std::string find_port_conflict(std::span<const Event> events) {
  const auto found = std::ranges::find_if(
      events, [](const Event& event) { return event.exit.taken_port.has_value(); });
  return found == events.end() ? ""
                               : fmt::format("another program took port {} of node{}",
                                             *found->exit.taken_port, found->node.value_or(0));
}

}  // namespace raftperf::judge
