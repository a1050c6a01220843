// SPDX-License-Identifier: Apache-2.0
#include "plan/plan_groups.h"

#include <fmt/format.h>

#include "base/prefixed.h"
#include "drivers/protocol.h"
#include "plan/plan_conditions.h"

namespace raftperf::run {
namespace {

Result<void> check_support(const Plan& plan) {
  const cluster::SystemDescriptor::Groups& groups = plan.servers.value().groups;
  if (!groups.is_supported) {
    return Error::invalid("{} runs only one Raft group{}", plan.system,
                          groups.reason.empty() ? ", since its system definition has no [groups]"
                                                : ": " + groups.reason);
  }
  if (!plan.starts_nodes || plan.status_protocol.via_proxy) {
    return Error::invalid("needs a cluster started for this run, and no --send-to given");
  }
  if (!drivers::protocol_named(plan.status_protocol.protocol).has_groups) {
    return Error::invalid("needs the wire protocol, which profile {} of {} does not speak",
                          plan.profile, plan.system)
        .advise("use --profile uniform or kv");
  }
  return {};
}

}  // namespace

bool has_groups(const Options& options) {
  return options.count("groups") > 1 || options.count("active-groups") > 1;
}

Result<void> plan_groups(Options& options, Plan& plan) {
  if (!has_groups(options)) {
    return {};
  }
  const char* option = options.given("groups") ? "--groups: " : "--active-groups: ";
  options.set_default("groups", options.text("active-groups"), "system");
  plan.groups = {.count = static_cast<std::uint32_t>(options.count("groups")),
                 .active = static_cast<std::uint32_t>(options.count("active-groups"))};
  if (plan.groups.active > plan.groups.count) {
    return Error::invalid("--active-groups {}: is more than the {} of --groups", plan.groups.active,
                          plan.groups.count);
  }
  plan.groups.election_timeout = election_timeout_of(plan).value_or(plan.groups.election_timeout);
  plan.status_protocol.active_groups = plan.groups.active;
  return prefixed(option, check_support(plan));
}

Result<void> check_fault_with_groups(const fault::Needs& needs, const Plan& plan) {
  const char* reason = needs.membership    ? "only the first group would change its membership"
                       : needs.handover    ? "a node that stops hands over only its first group"
                       : needs.apply_delay ? "only the first group would be slowed"
                       : needs.volatile_disk || needs.own_disk
                           ? "the node's own file system is sized for one log"
                           : nullptr;
  return plan.groups.count > 1 && reason != nullptr
             ? Error::invalid("cannot be used with --groups, because {}", reason)
             : Result<void>();
}

}  // namespace raftperf::run
