// SPDX-License-Identifier: Apache-2.0
#include "plan/plan_faults.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/collections.h"
#include "base/prefixed.h"
#include "drivers/protocol.h"
#include "fault/emulated_network.h"
#include "fault/kind.h"
#include "fault/repeat.h"
#include "host/namespaces.h"
#include "host/process.h"
#include "host/volatile_disk.h"
#include "plan/plan_conditions.h"
#include "plan/plan_groups.h"

namespace raftperf::run {
namespace {

using fault::EmulatedNetwork;
using fault::Fault;

bool is_network(const Fault& entry) { return entry.kind().needs.network(); }

bool needs_namespaces(const std::string& text) {
  const auto schedule = fault::parse_schedule(text);
  return schedule &&
         (std::ranges::any_of(*schedule, is_network) || needs(*schedule, &fault::Needs::own_disk));
}

Result<void> check_started_here(const Plan& plan) {
  return plan.starts_here() ? Result<void>()
                            : Error::invalid("needs a local cluster started for this run")
                                  .advise("omit --nodes and --on fleet");
}

Result<void> check_emulation(const Options& options, const Plan& plan) {
  TRY(check_started_here(plan));
  if (options.has_value("client-hosts")) {
    return Error::invalid("other clients cannot reach an emulated network")
        .advise("omit --client-hosts");
  }
  if (plan.nodes() > EmulatedNetwork::kNodesMax) {
    return Error::invalid("an emulated network has at most {} nodes", EmulatedNetwork::kNodesMax)
        .advise("lower --cluster-size");
  }
  return EmulatedNetwork::check();
}

Result<void> check_packet_filter(const Options& options, const Plan& plan) {
  if (!plan.fleet) {
    TRY(check_emulation(options, plan));
    TRY(cluster::find_program("nft"));
  } else if (contains(plan.fleet->nodes, plan.fleet->client.inside, &cluster::Machine::inside)) {
    return Error::invalid("the client shares a node's address and would be cut off")
        .advise("give it its own machine");
  }
  return {};
}

Result<void> check_restart(const Fault& entry, const Plan& plan) {
  const auto& classes = plan.servers->durability;
  const auto chosen = classes.find(plan.start.durability);
  // The killed nodes of a persistent cluster are restarted after the run.
  if (chosen == classes.end() || (!entry.length && plan.starts_nodes)) {
    return {};
  }
  const auto forgets = [](const auto& each) { return each.second.forgets_log; };
  if (!forgets(*chosen)) {
    return {};
  }
  const auto other = std::ranges::find_if_not(classes, forgets);
  return Error::invalid("{} forgets its log in durability class {} and cannot restart safely",
                        plan.system, chosen->first)
      .advise("use {}", other == classes.end() ? "a fault without a restart"
                                               : "--durability " + other->first);
}

/// A class on disk gets an image there, and any other a tmpfs.
Result<void> plan_own_disk(Plan& plan) {
  cluster::FaultSupport& support = plan.start.faults;
  support.own_disk = true;
  support.nodes_here = plan.nodes();
  if (plan.servers->durability.at(plan.durability).medium == cluster::DataMedium::kTmpfs) {
    return cluster::acquire_namespace_privilege()
               ? Result<void>()
               : Error::invalid("needs a mount namespace")
                     .advise("run as root, or allow unprivileged user namespaces");
  }
  support.volatile_disk = true;
  const auto possible = cluster::VolatileDisk::check();
  return possible ? possible : Error::invalid(possible.error() + ", or use --durability memory");
}

/// Makes the path absolute, because a node has its own working directory. On a fleet, the machine
/// that runs the program looks for it.
Result<void> resolve_program(Fault& entry, const Plan& plan) {
  if (entry.argument.empty() || plan.fleet) {
    return {};
  }
  const auto found = cluster::find_program(entry.argument);
  if (!found || !cluster::is_program(*found)) {
    return Error::invalid(
        "{} is not {}", in_quotes(entry.argument),
        entry.argument.find(' ') != std::string::npos
            ? "a program; there is no shell, so put a command with arguments into a script"
        : found ? "an executable file; check the path and `chmod +x`"
                : "in PATH; write ./NAME for a file in this directory");
  }
  std::error_code ignored;
  entry.argument = std::filesystem::absolute(*found, ignored).lexically_normal();
  return {};
}

Result<void> check_transfer(const Plan& plan) {
  return plan.servers &&
                 plan.servers->leader_move == cluster::SystemDescriptor::LeaderControl::kNone
             ? Error::invalid("the description of " + plan.system +
                              " has no way to transfer the leadership")
             : Result<void>();
}

Result<void> check_apply_delay(const Plan& plan) {
  if (!plan.servers || !plan.servers->knobs.contains("apply_time")) {
    return Error::invalid("{} has no knob apply_time, so its state machine cannot be slowed",
                          plan.system);
  }
  // Nothing would end the delay if this process were killed.
  if (!plan.starts_nodes || plan.status_protocol.via_proxy) {
    return Error::invalid("needs a cluster started for this run, and no --send-to given");
  }
  return drivers::protocol_named(plan.status_protocol.protocol).delays_apply
             ? Result<void>()
             : Error::invalid("needs the wire protocol").advise("use --profile kv or uniform");
}

/// Why the membership of this system cannot be changed; empty if it can.
std::string why_members_are_fixed(const Plan& plan) {
  if (plan.servers && plan.servers->limitations.contains("members")) {
    return plan.servers->limitations.at("members").reason;
  }
  if (!plan.servers || plan.servers->join.port.empty()) {
    return plan.servers && plan.servers->is_library
               ? "its description has no [join]"
               : "use --fault exec:PROGRAM, after which only the first members are checked";
  }
  const auto control = drivers::protocol_named(plan.status_protocol.protocol).member_control;
  return control == drivers::MemberControl::kNone
             ? "that needs the wire protocol, as in --profile uniform"
             : "";
}

Result<void> check_membership(const Fault& entry, Plan& plan) {
  if (const std::string reason = why_members_are_fixed(plan); !reason.empty()) {
    return Error::invalid("raftperf cannot change the members of {}: {}", plan.system, reason);
  }
  if (entry.kind().needs.joint_change && !plan.servers->join.has_joint_changes) {
    return Error::invalid(plan.system + " changes one member at a time")
        .advise("use remove-follower or add-learner");
  }
  if (!plan.starts_nodes || plan.status_protocol.via_proxy) {
    return Error::invalid("needs a cluster started for this run, and no --send-to given");
  }
  if (!entry.kind().needs.spare_node) {
    return {};
  }
  constexpr int kSparesMax = 3;
  if (++plan.start.spares > kSparesMax) {
    return Error::invalid("a run adds at most {} members", kSparesMax);
  }
  return std::ranges::any_of(plan.faults.schedule, is_network)
             ? Error::invalid(
                   "the learner shares the last node's address, so network faults would hit both")
                   .advise("use replace-follower")
             : Result<void>();
}

/// Provides what the fault needs, or says why the cluster cannot.
Result<void> plan_fault(const Options& options, Fault& entry, Plan& plan) {
  const fault::Needs& needs = entry.kind().needs;
  cluster::FaultSupport& support = plan.start.faults;
  support.volatile_disk = support.volatile_disk || needs.volatile_disk;
  support.packet_filter = support.packet_filter || needs.packet_filter;
  support.sync_delay = support.sync_delay || needs.sync_delay;
  TRY(check_fault_with_groups(needs, plan));
  TRY(needs.membership ? check_membership(entry, plan) : Result<void>());
  TRY(needs.program ? resolve_program(entry, plan) : Result<void>());
  TRY(needs.apply_delay ? check_apply_delay(plan) : Result<void>());
  TRY(needs.leader_transfer ? check_transfer(plan) : Result<void>());
  TRY(needs.volatile_disk || needs.own_disk ? check_started_here(plan) : Result<void>());
  TRY(needs.sync_delay ? check_sync_delay(plan) : Result<void>());
  TRY(needs.durable_log ? check_restart(entry, plan) : Result<void>());
  TRY(needs.volatile_disk ? cluster::VolatileDisk::check() : Result<void>());
  TRY(needs.packet_filter ? check_packet_filter(options, plan) : Result<void>());
  TRY(needs.link_delay ? check_emulation(options, plan) : Result<void>());
  return needs.own_disk ? plan_own_disk(plan) : Result<void>();
}

Result<void> plan_schedule(const Options& options, Plan& plan) {
  const std::string& text = options.text("fault");
  const std::string prefix = fmt::format("--fault {}: ", in_quotes(text));
  TRY_ASSIGN(const fault::Schedule written, prefixed(prefix, fault::parse_schedule(text)));
  TRY_ASSIGN(plan.faults.schedule,
             prefixed(prefix, fault::with_repetitions(written, plan.load.schedule.measure)));
  const fault::Schedule& schedule = plan.faults.schedule;
  if (needs(schedule, &fault::Needs::supervisors) && !plan.starts_nodes && !plan.fleet &&
      !plan.running.keepers.any()) {
    return Error::invalid(
        "--fault: the nodes of --nodes cannot be stopped: raftperf has not started them on this "
        "machine");
  }
  if (needs(schedule, &fault::Needs::leader) && plan.status_protocol.is_unreported()) {
    return Error::invalid("--fault: {} does not report its leader", plan.system)
        .advise(
            "give its description a leader.status_path, or name a node (example: "
            "kill-node:1@5s+1s)");
  }
  if (schedule.front().recovers_within && options.has_value("client-hosts")) {
    return Error::invalid("--fault: recover needs a single client process")
        .advise("use --workers instead of several clients");
  }
  TRY(prefixed(fmt::format("--fault {}: ", text),
               fault::check_schedule(schedule, plan.load.schedule.measure, plan.nodes())));
  for (Fault& entry : plan.faults.schedule) {
    TRY(prefixed(fmt::format("--fault {}: ", entry.text), plan_fault(options, entry, plan)));
  }
  if (plan.starts_here() && !plan.faults.round_trips && std::ranges::any_of(schedule, is_network)) {
    TRY_ASSIGN(plan.faults.round_trips, fault::parse_round_trips("", plan.nodes()));
  }
  return {};
}

/// Lets a fault that needs a larger cluster set the default of --cluster-size.
void plan_cluster_size(Options& options, Plan& plan) {
  const auto schedule = fault::parse_schedule(options.text("fault"));
  if (!schedule || !plan.starts_here()) {
    return;
  }
  for (const Fault& entry : *schedule) {
    if (const int size = entry.kind().needs.cluster_size; size > 0) {
      options.set_default("cluster-size", std::to_string(size), "system");
      plan.start.nodes = static_cast<int>(options.count("cluster-size"));
    }
  }
}

}  // namespace

void reserve_namespaces(const Options& options) {
  if (options.text("on") != "fleet" && !options.has_value("nodes") &&
      (options.has_value("rtt") || options.has_value("deployment") ||
       needs_namespaces(options.text("fault")))) {
    (void)cluster::acquire_namespace_privilege();
  }
}

bool needs_emulated_network(const Plan& plan) { return plan.faults.round_trips.has_value(); }

Result<void> plan_faults(Options& options, const Place& /*place*/, Plan& plan) {
  plan.faults = {.p99_target = options.duration("p99"),
                 .patience = options.duration("patience"),
                 .has_learners = !plan.servers || plan.servers->join.has_learners};
  plan_cluster_size(options, plan);
  if (const std::string& rtt = options.text("rtt"); !rtt.empty()) {
    const std::string prefix = prefix_of_condition(options, "rtt");
    TRY_ASSIGN(plan.faults.round_trips,
               prefixed(prefix, fault::parse_round_trips(rtt, plan.nodes())));
    TRY(prefixed(prefix, check_emulation(options, plan)));
  }
  TRY(plan_sync_time(options, plan));
  return options.text("fault").empty() ? Result<void>() : plan_schedule(options, plan);
}

}  // namespace raftperf::run
