// SPDX-License-Identifier: Apache-2.0
#include "judge/account.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <csignal>

namespace raftperf::judge {
namespace {

using cluster::Event;
using cluster::EventCode;

bool is_absent_voter(const NodeAccount& node) {
  return node.role == NodeAccount::Role::kVoter && node.process != NodeAccount::Process::kRunning;
}

/// Whether a process ended by a signal or with the status of a panic, and not in order.
bool is_crash_or_panic(const cluster::NodeExit& exit) {
  return exit.is_crash_at_stop() || exit.fatal_signal() == SIGKILL;
}

/// Whether `holds(voters, counted)` is true of both sets of voters, which differ in a joint change.
template <typename Counts, typename Holds>
bool for_both_sets(const Account& account, const Counts& counts, const Holds& holds) {
  return std::ranges::all_of(std::array{1, 2}, [&](int set) {
    int voters = 0;
    int counted = 0;
    for (const NodeAccount& node : account.nodes) {
      if (node.role == NodeAccount::Role::kVoter && (node.votes & set) != 0) {
        ++voters;
        counted += counts(node) ? 1 : 0;
      }
    }
    return holds(voters, counted);
  });
}

bool is_majority(int voters, int counted) { return 2 * counted > voters; }

bool has_spare_voter(const Account& account) {
  return for_both_sets(
      account, [](const NodeAccount&) { return true; },
      [](int voters, int) { return is_majority(voters, voters - 1); });
}

/// Opens a span if `holds` has become true, and closes it if it has become false.
void track(std::vector<Span>& spans, bool holds, double at_s) {
  const bool is_open = !spans.empty() && spans.back().until_s == kOpenEnd;
  if (holds && !is_open) {
    spans.push_back({.from_s = at_s});
  } else if (!holds && is_open) {
    spans.back().until_s = at_s;
  }
}

class Accountant {
 public:
  Accountant(std::span<const Event> events, const Layout& layout)
      : events_(events),
        layout_(layout),
        account_{.nodes = std::vector<NodeAccount>(layout.nodes)} {}

  Account read() && {
    track(account_.without_spare_voter, !has_spare_voter(account_), -kOpenEnd);
    for (const Event& event : events_) {
      const double at_s = std::chrono::duration<double>(event.time - layout_.window_start).count();
      take_step(event, at_s);
      if (!event.node) {
        continue;
      }
      NodeAccount& node = node_of(*event.node);
      take_order(event, at_s, node);
      take_observation(event, at_s, node);
      track(node.absences, is_absent_voter(node), at_s);
      track(account_.without_spare_voter, !has_spare_voter(account_), at_s);
    }
    return std::move(account_);
  }

 private:
  using Process = NodeAccount::Process;
  using Role = NodeAccount::Role;
  using Damage = NodeAccount::Damage;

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
        take_abandoned(event, at_s);
        return;
      case EventCode::kMemberRemoved:
      case EventCode::kMemberAdded:
      case EventCode::kMemberPromoted:
      case EventCode::kMemberDemoted:
        account_.membership_changes_s.push_back(at_s);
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

  void take_abandoned(const Event& event, double at_s) {
    const NodeAccount* node = event.node ? &node_of(*event.node) : nullptr;
    const bool is_kept_down =
        node != nullptr && node->role != Role::kNoMember && !node->should_be_up();
    account_.abandoned.push_back({.code = event.code,
                                  .node = event.node,
                                  .at_s = at_s,
                                  .reason = event.detail,
                                  .fault_id = event.fault.id,
                                  .was_prevented = is_kept_down || !account_.is_meant_to_serve()});
  }

  /// What raftperf did to the node.
  void take_order(const Event& event, double at_s, NodeAccount& node) {
    const bool has_process = node.process != Process::kEnded && node.process != Process::kExited;
    if (node.damage == Damage::kAnswered &&
        (event.code == EventCode::kFaultKill || event.code == EventCode::kFaultTerminate)) {
      node.damage = Damage::kNone;
    }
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
      node.damage = node.damage == Damage::kRefused ? Damage::kTorn : node.damage;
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
          node.damage = node.damage == Damage::kTorn ? Damage::kAnswered : node.damage;
        }
        break;
      case EventCode::kWriteTorn:
        node.damage = Damage::kTorn;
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
        node.damage = Damage::kNone;  // Its successor starts without those files.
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
    if (event.origin == cluster::EventOrigin::kPlanned) {
      // News of a kill may arrive after the restart has begun.
      node.process = node.process == Process::kRestarting ? node.process : Process::kEnded;
      if (terminated) {
        exit.occasion = ExitAccount::Occasion::kAfterSigterm;
        exit.after_s = at_s - terminated.mapped();
        account_.exits.push_back(std::move(exit));
      }
      return;
    }
    if (!is_crash_or_panic(event.exit) && follows_removal(event)) {
      node.process = Process::kEnded;
      return;
    }
    const bool refuses = node.damage != Damage::kNone && event.exit.status &&
                         !event.exit.is_crash() && !is_crash_or_panic(event.exit);
    node.damage = refuses ? Damage::kRefused : Damage::kNone;
    if (refuses || node.process == Process::kRestarting) {
      exit.occasion =
          refuses ? ExitAccount::Occasion::kAfterTornWrite : ExitAccount::Occasion::kAtRestart;
    }
    node.process = refuses ? Process::kEnded : Process::kExited;
    if (!event.exit.taken_port) {
      account_.exits.push_back(std::move(exit));
    }
  }

  /// Whether the process that exited was a removed member. A start after the removal may be that
  /// member's again, by another fault; if it is a successor's, the exit keeps it from joining.
  [[nodiscard]] bool follows_removal(const Event& exit) const {
    bool is_removed = false;
    bool was_started_since = false;
    for (const Event& event : events_) {
      if (event.node != exit.node) {
        continue;
      }
      if (event.code == EventCode::kMemberRemoved &&
          event.time <= exit.time + cluster::kRemovalNoticedWithin) {
        is_removed = true;
        was_started_since = false;
      } else if (event.time <= exit.time) {
        was_started_since = was_started_since || event.code == EventCode::kNodeStarted;
        is_removed = is_removed && event.code != EventCode::kMemberAdded;
      } else if (event.code == EventCode::kNodeStarted) {
        was_started_since = false;  // What follows concerns a later process.
      } else if (event.code == EventCode::kChangeAbandoned && was_started_since) {
        return false;
      }
    }
    return is_removed;
  }

  std::span<const Event> events_;
  const Layout& layout_;
  Account account_;
  std::map<int, std::size_t> faults_by_id_;
  std::map<int, double> terminated_s_;  ///< When each node that has yet to obey a SIGTERM got it.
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
  return for_both_sets(
      *this, [](const NodeAccount& node) { return node.should_be_up(); }, is_majority);
}

bool Account::has_lost_majority_to_refusals() const {
  return !for_both_sets(
      *this, [](const NodeAccount& node) { return node.damage == NodeAccount::Damage::kRefused; },
      [this](int voters, int refused) {
        // If a membership change has made the number of voters even, a tie is the schedule's doing.
        return membership_changes_s.empty() ? is_majority(voters, voters - refused)
                                            : !is_majority(voters, refused);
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
