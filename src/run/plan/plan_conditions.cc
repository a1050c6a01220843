// SPDX-License-Identifier: Apache-2.0
#include "plan/plan_conditions.h"

#include <fmt/format.h>

#include "base/prefixed.h"
#include "base/units.h"
#include "fault/kind.h"
#include "host/sync_delay.h"
#include "record/deployments.h"

namespace raftperf::run {

std::optional<std::chrono::nanoseconds> election_timeout_of(const Plan& plan) {
  const auto knobs =
      plan.servers ? cluster::resolve_knobs(*plan.servers, plan.start.knobs) : Error{};
  const auto timeout = knobs && knobs->contains("election_timeout")
                           ? parse_duration(knobs->at("election_timeout"))
                           : Error{};
  return timeout ? std::optional(*timeout) : std::nullopt;
}

void plan_deployment(Options& options) {
  if (const record::Deployment deployment = record::deployment_named(options.text("deployment"));
      !deployment.name.empty()) {
    options.set_default("rtt", std::string(deployment.rtt), "system");
    options.set_default("sync-time", std::string(deployment.sync_time), "system");
  }
}

void select_synced_path(const Options& options, cluster::SystemDescriptor& system) {
  auto& classes = system.durability;
  const auto synced = classes.find(classes.contains("fsync") ? "fsync" : system.default_durability);
  const auto schedule = fault::parse_schedule(options.text("fault"));
  // A fault that would restart a node without its log is refused instead.
  const bool keeps_log = !classes.contains("memory") || !classes.at("memory").forgets_log;
  const auto is_needed = [&](bool fault::Needs::*need) {
    return options.has_value("sync-time") ||
           (schedule && keeps_log && !options.has_value("nodes") && fault::needs(*schedule, need));
  };
  if (is_needed(&fault::Needs::synced_path) && synced != classes.end()) {
    cluster::SystemDescriptor::Durability in_memory = synced->second;
    in_memory.medium = cluster::DataMedium::kTmpfs;
    classes["memory"] = std::move(in_memory);
    if (is_needed(&fault::Needs::own_disk)) {  // On a disk, that would need root.
      system.default_durability = "memory";
    }
  }
}

Result<void> check_sync_delay(const Plan& plan) {
  if (!plan.starts_nodes) {
    return Error::invalid("needs a cluster started for this run").advise("omit --nodes");
  }
  if (plan.durability == "page-cache") {
    return Error::invalid("durability class page-cache does not sync")
        .advise(plan.servers->durability.contains("fsync")
                    ? "use --durability fsync"
                    : plan.system + " has no class fsync, so there is no sync to delay");
  }
  return plan.fleet ? Result<void>() : cluster::SyncDelay::check();
}

Result<void> plan_sync_time(Options& options, Plan& plan) {
  using namespace std::chrono_literals;
  if (!options.has_value("sync-time")) {
    return options.given("sync-concurrency")
               ? Error::invalid("--sync-concurrency: limits the emulated disk")
                     .advise("add --sync-time 1ms")
               : Result<void>();
  }
  const std::string prefix = prefix_of_condition(options, "sync-time");
  const auto time = parse_duration(options.text("sync-time"));
  if (!time || (*time != 0s && *time < 100us) || *time > 2s) {
    return Error::invalid(prefix + "expected 0, or a time from 100us to 2s (example: 1ms)");
  }
  TRY(prefixed(prefix, check_sync_delay(plan)));
  if (const auto timeout = election_timeout_of(plan); timeout && *time >= *timeout) {
    return Error::invalid("{}{} is no shorter than the election timeout of {}", prefix,
                          format_duration(*time), format_duration(*timeout))
        .advise("example: 1ms");
  }
  // An AWS gp3 volume serves 3,000 operations a second of about 1 ms each, unless more are bought.
  if (plan.groups.count > 1) {
    options.set_default("sync-concurrency", "3", "system");
  }
  plan.faults.sync_concurrency =
      options.has_value("sync-concurrency") ? options.count("sync-concurrency") : 0;
  plan.faults.sync_time = *time;
  plan.start.faults.sync_delay = *time > 0s;
  return {};
}

std::string prefix_of_condition(const Options& options, std::string_view name) {
  const std::string_view asked =
      options.given(name) || !options.has_value("deployment") ? name : "deployment";
  return fmt::format("--{} {}: ", asked, in_quotes(options.text(asked)));
}

}  // namespace raftperf::run
