// SPDX-License-Identifier: Apache-2.0
#include "fault/failures.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <set>
#include <string_view>
#include <utility>

namespace raftperf::fault {
namespace {

using cluster::EventCode;
using cluster::NodeView;
using State = NodeLife::State;

bool ends_node(const cluster::Event& event) {
  return event.code == EventCode::kFaultKill || event.code == EventCode::kFaultTerminate;
}

/// Whether the node stopped because it was no longer a member.
bool follows_removal(std::span<const cluster::Event> events, const cluster::Event& exit) {
  bool is_removed = false;
  for (const cluster::Event& event : events) {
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

}  // namespace

std::string manner_of_exit(std::string_view detail) {
  constexpr std::array<std::pair<int, std::string_view>, 13> kSignals{{{SIGHUP, "HUP"},
                                                                       {SIGINT, "INT"},
                                                                       {SIGQUIT, "QUIT"},
                                                                       {SIGILL, "ILL"},
                                                                       {SIGTRAP, "TRAP"},
                                                                       {SIGABRT, "ABRT"},
                                                                       {SIGBUS, "BUS"},
                                                                       {SIGFPE, "FPE"},
                                                                       {SIGKILL, "KILL"},
                                                                       {SIGSEGV, "SEGV"},
                                                                       {SIGPIPE, "PIPE"},
                                                                       {SIGTERM, "TERM"},
                                                                       {SIGXFSZ, "XFSZ"}}};
  if (detail.starts_with("pid ")) {
    detail.remove_prefix(detail.find(' ', 4) + 1);
  }
  for (const auto& [number, name] : kSignals) {
    if (detail.starts_with(fmt::format("was killed by signal {} ", number))) {
      return fmt::format("was killed by SIG{}", name);
    }
  }
  return std::string(detail);
}

std::vector<NodeLife> node_lives(std::span<const cluster::Event> events, std::size_t nodes,
                                 std::span<const NodeView> views) {
  std::vector<NodeLife> lives(nodes);
  for (const cluster::Event& event : events) {
    const auto node = static_cast<std::size_t>(event.node.value_or(-1));
    if (node >= nodes) {
      continue;
    }
    NodeLife& life = lives[node];
    const bool planned = event.origin == cluster::EventOrigin::kPlanned;
    const bool is_up = life.state == State::kRunning || life.state == State::kRestarting;
    if (event.code == EventCode::kMemberRemoved ||
        (event.code == EventCode::kNodeExited && follows_removal(events, event))) {
      life.state = life.state == State::kExited ? State::kExited : State::kRemoved;
    } else if (event.code == EventCode::kMemberAdded) {
      life.state = State::kRunning;
    } else if (event.code == EventCode::kNodeExited && !planned) {
      life.state = State::kExited;
    } else if ((life.state == State::kRunning && event.code == EventCode::kNodeExited) ||
               (is_up && ends_node(event))) {
      // An exit does not count while it restarts: news of the kill may arrive after the restart
      // has begun.
      life.state = State::kKilled;
    } else if (life.state == State::kKilled && event.code == EventCode::kNodeStarted) {
      life = {.state = State::kRestarting, .restarted = event.time};
    }
  }
  for (std::size_t node = 0; node < std::min(nodes, views.size()); ++node) {
    if (lives[node].state == State::kRestarting && views[node].asked > lives[node].restarted) {
      lives[node].state = State::kRunning;
    }
  }
  return lives;
}

std::vector<record::FailureRecord> find_exits(std::span<const cluster::Event> events,
                                              Instant window_start) {
  std::vector<record::FailureRecord> failures;
  std::set<int> killed;  // By a fault, and not heard from since.
  std::set<int> restarting;
  for (const cluster::Event& event : events) {
    const int node = event.node.value_or(-1);
    if (ends_node(event) ||
        (event.code == EventCode::kNodeExited && event.origin == cluster::EventOrigin::kPlanned)) {
      killed.insert(node);
    } else if (event.code == EventCode::kNodeStarted && killed.erase(node) > 0) {
      restarting.insert(node);
    } else if (event.code == EventCode::kReachable || event.code == EventCode::kMemberAdded) {
      restarting.erase(node);
    } else if (event.code == EventCode::kNodeExited &&
               event.origin == cluster::EventOrigin::kUnplanned && !event.exit.taken_port &&
               !follows_removal(events, event)) {
      const double at_s = std::chrono::duration<double>(event.time - window_start).count();
      const bool at_restart = restarting.erase(node) > 0;
      failures.push_back(
          {.code = at_restart ? "restart_failed" : "node_exited",
           .node = node,
           .at_s = at_s,
           .detail = fmt::format("node{} {}{} {}", node, at_restart ? "failed to restart and " : "",
                                 manner_of_exit(event.detail), time_clause(at_s)),
           .exit_status = event.exit.status,
           .signal = event.exit.signal});
    }
  }
  return failures;
}

std::string find_port_conflict(std::span<const cluster::Event> events) {
  const auto found = std::ranges::find_if(
      events, [](const cluster::Event& event) { return event.exit.taken_port.has_value(); });
  return found == events.end() ? ""
                               : fmt::format("another program took port {} of node{}",
                                             *found->exit.taken_port, found->node.value_or(0));
}

bool can_serve(std::span<const NodeView> views) {
  using Role = cluster::NodeStatus::Role;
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
  return (has_leader && 2 * responding >= cluster::count_voters(views)) ||
         cluster::leader_outside(views);
}

std::optional<int> find_lost_node(std::span<const NodeLife> lives,
                                  std::span<const NodeView> views) {
  for (std::size_t node = 0; node < lives.size(); ++node) {
    const bool is_gone =
        node < views.size() && views[node].last && views[node].contact == NodeView::Contact::kGone;
    const State state = lives[node].state;
    if (state == State::kExited ||
        (is_gone && state != State::kKilled && state != State::kRemoved)) {
      return static_cast<int>(node);
    }
  }
  return std::nullopt;
}

std::string time_clause(double at_s) {
  return at_s < 0 ? "before the measurement" : fmt::format("at {:.1f} s", at_s);
}

}  // namespace raftperf::fault
