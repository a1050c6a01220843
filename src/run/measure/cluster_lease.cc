// SPDX-License-Identifier: Apache-2.0
#include "measure/cluster_lease.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/say.h"
#include "config/server_choice.h"
#include "fault/emulated_network.h"
#include "fault/kind.h"
#include "groups/steps.h"
#include "load/steady_state.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;

constexpr std::chrono::seconds kAroundTheRun = 120s;  // Floor, leader, verification, record.

// If every node is as likely to be elected, the wanted one is missed in under 1 % of the runs.
constexpr int kStartsPerNode = 5;

/// False unless all nodes respond, since another start would hide a crash.
bool is_led_by_another(cluster::Cluster& cluster, int wanted) {
  const auto status = cluster.status();
  return status && status->in_service &&
         std::ranges::all_of(status->nodes,
                             [](const auto& node) { return node.value("answers", false); }) &&
         status->nodes.at(static_cast<std::size_t>(wanted)).value("role", "") != "leader";
}

}  // namespace

std::chrono::seconds limit_of(const Plan& plan) {
  const RunPlan& run = plan.load;
  constexpr std::uint64_t kPreloadBytesPerSMin = 1U << 20U;
  const std::chrono::seconds preload{
      (run.state_bytes + plan.node_bytes.state + run.workload.mix.preload_bytes()) /
      kPreloadBytesPerSMin};
  // After faults, the verification may wait for a replica three times as long as they lasted.
  const load::Duration catch_up =
      plan.faults.schedule.empty() ? 0s : 3 * run.schedule.measure + kAroundTheRun;
  const load::Duration patience =
      4 * std::max<load::Duration>(0s, plan.faults.patience - fault::FaultPlan().patience);
  const load::Duration group_start = groups::steps_max(plan.groups.count) *
                                     (plan.faults.patience + plan.groups.quiescence_limit());
  return std::chrono::ceil<std::chrono::seconds>(run.schedule.warmup + run.schedule.measure +
                                                 run.drain + run.timeout + catch_up + patience +
                                                 group_start) +
         kAroundTheRun + preload + (plan.auto_warmup ? load::kWarmupMax : 0s);
}

Result<void> ClusterLease::open(const Plan& plan) {
  if (!cluster_ || cluster_->system().name != plan.system ||
      cluster_->system().executable != plan.servers->executable ||
      cluster_->system().durability != plan.servers->durability ||
      cluster_->system().server_flags != plan.servers->server_flags) {
    release();
    cluster_.reset();  // First: both would have the same names for their connections.
    TRY_ASSIGN(
        auto opened,
        cluster::Cluster::open(
            *plan.servers,
            {.program = place_.executable, .build = place_.build, .fleet = plan.fleet},
            plan.starts_nodes ? cluster::Cluster::Purpose::kStart : cluster::Cluster::Purpose::kUse,
            interrupted()));
    cluster_.emplace(std::move(opened));
  }
  return {};
}

Result<std::shared_ptr<fault::EmulatedNetwork>> ClusterLease::emulate_network(const Plan& plan) {
  TRY(open(plan));
  if (!network_) {
    TRY_ASSIGN(network_,
               fault::EmulatedNetwork::create(
                   {.nodes = plan.nodes(),
                    .round_trips = plan.faults.round_trips.value_or(fault::RoundTrips()),
                    .adjustable = needs(plan.faults.schedule, &fault::Needs::link_delay)}));
  } else if (plan.faults.round_trips) {
    TRY(network_->set_round_trips(*plan.faults.round_trips));
  }
  return network_;
}

Result<cluster::RunningNodes> ClusterLease::start_nodes(const Plan& plan,
                                                        const SessionCallbacks& callbacks,
                                                        cluster::EventLog* events) {
  TRY(open(plan));
  if (started_) {
    return *started_;
  }
  TRY(cluster::check_unchanged(*plan.servers, place_.build));
  callbacks.step(fmt::format("starting {} node{} of {} on {}", plan.nodes(),
                             plan.nodes() == 1 ? "" : "s", plan.system,
                             plan.fleet ? "the fleet" : "this machine"));
  cluster::StartOptions start = plan.start;
  if (plan.fleet) {  // Here the nodes end with this process.
    start.limit += limit_of(plan) + kAroundTheRun;
  }
  for (int node = 0; network_ && node < plan.nodes(); ++node) {
    start.namespaces.push_back(network_->space(node).path());
    start.addresses.push_back(fault::EmulatedNetwork::address(node));
  }
  start.is_for_one_run = true;
  start.notice = callbacks.notice;
  start.step = callbacks.step;
  start.events = events;
  // A leader that cannot be moved has to be elected where it is wanted.
  const int starts_max =
      plan.leader_wanted && !plan.can_move_leader ? kStartsPerNode * plan.nodes() : 1;
  for (int starts = 1;; ++starts) {
    auto running = cluster_->start(start);
    failed_start_ = cluster_->take_failed_start();
    TRY_ASSIGN(started_, std::move(running));
    if (starts >= starts_max || !is_led_by_another(*cluster_, plan.leader_wanted.value_or(0))) {
      return *started_;
    }
    callbacks.step(
        fmt::format("node{} does not lead and {} cannot transfer its leadership; starting again",
                    plan.leader_wanted.value_or(0), plan.system));
    started_.reset();
    TRY(cluster::first_error(cluster_->stop()));
  }
}

void ClusterLease::release() {
  const auto network = std::exchange(network_, nullptr);  // Stays up while the nodes stop.
  if (!std::exchange(started_, std::nullopt)) {
    return;
  }
  for (const Result<std::string>& line : cluster_->stop()) {
    if (!line) {
      say(stderr, "raftperf: clean-up: {}\n", line.error());
    }
  }
  failed_stop_ = cluster_->last_stop();
}

}  // namespace raftperf::run
