// SPDX-License-Identifier: Apache-2.0
#include "plan/plan_profile.h"

#include "drivers/protocol.h"
#include "fault/kind.h"
#include "fault/schedule.h"
#include "plan/plan_check.h"
#include "plan/plan_groups.h"

namespace raftperf::run {
namespace {

using Descriptor = cluster::SystemDescriptor;

/// Whether a check or a fault is better served by profile `uniform`.
bool wants_uniform_profile(const Options& options, const Descriptor& system) {
  const auto uniform = system.profiles.find("uniform");
  if (uniform == system.profiles.end()) {
    return false;
  }
  if (has_groups(options)) {  // Its ledger shows the order within each group.
    return true;
  }
  // The ledger of this profile shows the most, but a check must not change the protocol.
  if (uniform->second.started_protocol.empty()) {
    return options.given("check") && options.text("check") == "writes";
  }
  const auto schedule = fault::parse_schedule(options.text("fault"));
  if (!schedule) {
    return false;
  }
  // Among a library's protocols, only that of this profile supports these faults.
  return (!system.join.port.empty() && fault::needs(*schedule, &fault::Needs::membership) &&
          !options.text("check").starts_with("linearizable")) ||
         (fault::needs(*schedule, &fault::Needs::apply_delay) &&
          !drivers::protocol_named(system.status_protocol().protocol).delays_apply);
}

bool can_serve(const Options& options, const Descriptor& system,
               const Descriptor::Profile& profile) {
  const bool is_replaced = !profile.started_protocol.empty() && !runs_already(options, system);
  const drivers::Protocol& protocol =
      drivers::protocol_named(is_replaced ? profile.started_protocol : system.protocol);
  const bool is_ycsb = options.text("workload").starts_with("ycsb-");
  const bool has_reads = options.has_value("reads") &&
                         number_of(ValueType::Kind::kPercent, options.text("reads")).value() > 0;
  const bool has_state = options.has_value("state-size") && options.count("state-size") > 0;
  const bool sets = profile.operation == OperationKind::kSet;
  const bool compares = profile.operation == OperationKind::kCompareAndSet;
  const bool needs_reads =
      is_ycsb || has_reads || options.text("check").starts_with("linearizable");
  return (profile.has_reads || !needs_reads) && (sets || compares || key_option(options).empty()) &&
         (!compares || !(is_ycsb || options.given("value-size"))) &&
         (sets || !has_state || protocol.ballast_tag != 0);
}

}  // namespace

bool runs_already(const Options& options, const Descriptor& system) {
  return options.text("on") != "fleet" && (options.has_value("nodes") || !system.nodes.empty());
}

bool is_available(const Options& options, const Descriptor& system,
                  const Descriptor::Profile& profile) {
  return !runs_already(options, system) || profile.started_protocol.empty() ||
         !profile.request.empty() || profile.operation != OperationKind::kSet;
}

std::string choose_profile(const Options& options, const Descriptor& system) {
  const std::string& usual = options.text("profile");
  if (options.given("profile")) {
    return usual;
  }
  std::string preferred = wants_uniform_profile(options, system) ? "uniform"
                          : system.profiles.contains(usual)      ? usual
                                                                 : "native";
  for (const std::string& name : {preferred, std::string("kv"), std::string("native")}) {
    const auto profile = system.profiles.find(name);
    if (profile == system.profiles.end()) {
      continue;
    }
    if (is_available(options, system, profile->second) &&
        can_serve(options, system, profile->second)) {
      return name;
    }
  }
  return preferred;
}

}  // namespace raftperf::run
