// SPDX-License-Identifier: Apache-2.0
#include "plan/configuration.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cluster/server_checksum.h"
#include "record/environment.h"

namespace raftperf::run {

record::Json expected_start(const Plan& plan) {
  if (!plan.starts_nodes || !plan.servers) {
    return plan.running.started;
  }
  const auto resolved = cluster::resolve_knobs(*plan.servers, plan.start.knobs);
  const auto& knobs = resolved ? *resolved : plan.start.knobs;
  return {{"knobs", knobs},
          {"server",
           cluster::server_checksum(*plan.servers, knobs, plan.plugin_dir, plan.fleet.has_value())
               .value},
          {"description", plan.servers->checksum}};
}

analysis::Conditions expected_conditions(const Plan& plan) {
  static const record::Json this_machine = record::capture_environment();
  record::RunRecord record;
  record.system = plan.system;
  record.mode = plan.load.mode == load::LoadMode::kOpen ? "open" : "closed";
  record.profile = plan.profile;
  record.durability = plan.durability;
  record.options = plan.options;
  record::Json environment =
      plan.fleet ? record::Json{{"fleet", {{"topology", plan.fleet->topology}}}} : this_machine;
  environment["settings"]["driver"] = plan.load.driver.settings;
  if (plan.starts_nodes) {
    record.cluster.nodes.resize(static_cast<std::size_t>(plan.nodes()));
  }
  if (const record::Json started = expected_start(plan); started.is_object()) {
    environment["settings"]["cluster"] = started.at("knobs");
    record.cluster.server_checksum = started.value("server", "");
  }
  record.cluster.description_checksum = plan.servers ? plan.servers->checksum : "";
  record.environment = std::make_shared<const record::Json>(std::move(environment));
  return analysis::conditions_of(record);
}

analysis::Conditions conditions_of_start(const Plan& plan) {
  analysis::Conditions conditions = expected_conditions(plan);
  conditions.burst.reset();
  const cluster::FaultSupport& support = plan.start.faults;
  conditions.variant =
      fmt::format("{} {} {} {} {}", plan.groups.count, plan.start.knobs,
                  plan.servers ? plan.servers->server_flags : std::vector<std::string>(),
                  plan.servers ? plan.servers->choice.executable : "",
                  std::array{plan.faults.round_trips.has_value(), support.packet_filter,
                             support.sync_delay, support.volatile_disk, support.own_disk});
  conditions.profile =
      plan.protocol;  // Another profile matters only if it starts another listener.
  return conditions;
}

}  // namespace raftperf::run
