// SPDX-License-Identifier: Apache-2.0
#include "measure/frozen_nodes.h"

#include <fmt/format.h>

#include <thread>
#include <tuple>

#include "cluster/cluster_probe.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;

constexpr std::chrono::milliseconds kOrderTimeout = 10s;
constexpr std::chrono::milliseconds kLookTimeout = 1s;
// A timer that expired during the freeze fires within a heartbeat interval of the thaw.
constexpr std::chrono::milliseconds kStableFor = 400ms;
constexpr std::chrono::seconds kSettleMax = 30s;
// A thaw wakes every thread, and a JVM's nodes have hundreds.
constexpr std::chrono::milliseconds kWakingUp = 10ms;
constexpr const char* kMaxPause = "max_pause";

/// Returns whether every node is running.
bool order_all(const cluster::Keepers& keepers, std::string_view order) {
  bool all_obeyed = true;
  for (const auto& keeper : keepers.nodes) {
    const auto answer =
        keeper
            ? cluster::ask_keeper(*keeper, fmt::format("{} {}", keepers.word, order), kOrderTimeout)
            : Error{};
    all_obeyed = all_obeyed && answer && *answer == cluster::kKeeperDone;
  }
  return all_obeyed;
}

using RaftStates = std::vector<std::tuple<cluster::NodeStatus::Role, std::uint64_t, int>>;

/// Empty unless all nodes respond, one leads and none is a candidate.
RaftStates settled_states(const std::vector<cluster::NodeView>& views) {
  RaftStates states;
  for (const cluster::NodeView& view : views) {
    if (!view.last || view.last->role == cluster::NodeStatus::Role::kCandidate) {
      return {};
    }
    states.emplace_back(view.last->role, view.last->term, view.last->leader);
  }
  return cluster::is_in_service(views) ? states : RaftStates();
}

}  // namespace

bool survives_freeze(const Plan& plan) {
  // A thaw may start an election. The new leader of a JVM would run code that is not compiled yet,
  // and without a status nobody could wait for it.
  return plan.starts_here() && !plan.status_protocol.is_unreported() &&
         (!runs_on_jvm(plan.servers.value()) || ignores_freeze(plan));
}

bool ignores_freeze(const Plan& plan) {
  return plan.starts_here() && plan.servers && plan.servers->knobs.contains(kMaxPause);
}

void prepare_for_freeze(Plan& plan) {
  if (ignores_freeze(plan) && plan.start.knobs.emplace(kMaxPause, "86400s").second &&
      plan.load.driver.settings.contains(kMaxPause)) {
    plan.load.driver.settings[kMaxPause] = plan.start.knobs[kMaxPause];
  }
}

void freeze_nodes(const cluster::RunningNodes& nodes) { order_all(nodes.keepers, "stop"); }

void thaw_nodes(const cluster::RunningNodes& nodes, const Plan& plan, const Signals& signals) {
  using Clock = std::chrono::steady_clock;
  const bool are_all_running = order_all(nodes.keepers, "continue");
  std::this_thread::sleep_for(kWakingUp);
  if (!are_all_running || ignores_freeze(plan)) {
    return;
  }
  auto probe = cluster::ClusterProbe::create(
      plan.status_protocol, cluster::status_endpoints(nodes.clients, plan.status_port_offset));
  const auto deadline = Clock::now() + kSettleMax;
  auto since = Clock::now();
  for (RaftStates last; probe && !signals.stopping() && Clock::now() < deadline;) {
    const auto asked = Clock::now();
    RaftStates states = settled_states(probe->look(kLookTimeout));
    if (states.empty() || states != last) {
      since = Clock::now();
    } else if (asked - since >= kStableFor) {
      return;
    }
    last = std::move(states);
    std::this_thread::sleep_for(25ms);
  }
}

}  // namespace raftperf::run
