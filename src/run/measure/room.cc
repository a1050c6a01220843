// SPDX-License-Identifier: Apache-2.0
#include "measure/room.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/numbers.h"
#include "host/directories.h"
#include "measure/session_context.h"

namespace raftperf::run {
namespace {

constexpr std::uint64_t kCopiesInQuota = 2;  // B+ tree pages are partly empty.

std::string mebibytes(std::uint64_t bytes) { return report::count_text(bytes >> 20U) + " MiB"; }

NodeBytes bytes_of(const ClientPlan& plan) {
  return {.state = plan.node_bytes.state + plan.load.state_bytes +
                   plan.load.workload.mix.preload_bytes(),
          .log = plan.node_bytes.log};
}

Result<void> check_machine(const FreeBytes& free, std::uint64_t nodes, const ClientPlan& plan,
                           std::string_view machine) {
  const bool has_log = plan.durability != record::kNoLog;
  const bool in_shm = plan.durability == "memory";
  // A node holds its state, and the log or a snapshot beside it. On its medium it may have all
  // three.
  const auto [state, log] = bytes_of(plan);
  const std::uint64_t in_memory = nodes * (state + std::max(state, log));
  const std::uint64_t on_medium = has_log ? in_memory + nodes * state : 0;
  const FreeBytes needed{{"memory", in_memory + (in_shm ? on_medium : 0)},
                         {in_shm ? "shm" : "disk", on_medium}};
  for (const auto& [resource, amount] : needed) {
    if (free.contains(resource) && free.at(resource) < amount) {
      return Error::unsupported("about {} of {} on {}, which has {} free", mebibytes(amount),
                                resource == "shm" ? "/dev/shm" : resource, machine,
                                mebibytes(free.at(resource)));
    }
  }
  return {};
}

Result<void> check_quota(const SessionContext& context, std::uint64_t bytes) {
  if (!context.monitor) {
    return {};
  }
  TRY_ASSIGN(const auto probes,
             cluster::make_probes(context.plan.status_protocol, context.monitor->addresses()));
  for (const auto& probe : probes) {
    const auto storage = probe->storage(std::chrono::seconds(2));
    if (storage && *storage && (*storage)->quota_bytes < kCopiesInQuota * bytes) {
      return Error::unsupported("a quota of about {}, but that of {} is {} (--set quota=SIZE)",
                                mebibytes(kCopiesInQuota * bytes), (*storage)->member,
                                mebibytes((*storage)->quota_bytes));
    }
  }
  return {};
}

Result<void> check_all(const SessionContext& context) {
  const ClientPlan& plan = context.plan;
  TRY(check_machine(cluster::free_bytes_here(), plan.servers_here, plan, "this machine"));
  if (plan.fleet_facts.contains("machines")) {
    for (const record::Json& machine : plan.fleet_facts.at("machines")) {
      TRY(check_machine(machine.value("free_bytes", FreeBytes()), 1, plan,
                        machine.value("name", "")));
    }
  }
  return check_quota(context, bytes_of(plan).state);
}

}  // namespace

Result<void> check_room_for_load(const SessionContext& context) {
  const auto [state, log] = bytes_of(context.plan);
  // Nodes that have served an earlier run use the room that they took then.
  const bool is_reused = context.starts_nodes && !context.nodes_are_new;
  if (state + log == 0 || context.plan.is_external || is_reused) {
    return {};
  }
  const auto checked = check_all(context);
  if (checked) {
    return {};
  }
  if (const NodeBytes& own = context.plan.node_bytes; own.state + own.log > 0) {
    return checked.failure()
        .prefixed("{} of values and {} of log on each node need ", mebibytes(state), mebibytes(log))
        .advise("lower {}", state >= log ? "--keys, --value-size or --state-size"
                                         : "--value-size, or the interval of snapshots with --set");
  }
  return checked.failure()
      .prefixed("preloading {} needs ", mebibytes(state))
      .advise("choose {}", context.plan.objects.model ? "fewer nodes" : "a smaller state");
}

Result<void> check_room_here(const ClientPlan& plan, const FreeBytes& free) {
  return check_machine(free, plan.servers_here, plan, "this machine");
}

std::string preload_progress(std::uint64_t done, std::uint64_t total, std::string_view unit) {
  constexpr std::uint64_t kWidth = 20;
  return fmt::format("preloading [{:.<{}}] {} of {} {}", std::string(done * kWidth / total, '#'),
                     kWidth, report::count_text(done), report::count_text(total), unit);
}

}  // namespace raftperf::run
