// SPDX-License-Identifier: Apache-2.0
#include "measure/room.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "base/numbers.h"
#include "host/directories.h"
#include "measure/session_context.h"

namespace raftperf::run {
namespace {

// A node holds its state, and the log or a snapshot beside it. On its medium it may have all three.
constexpr std::uint64_t kCopiesInMemory = 2;
constexpr std::uint64_t kCopiesOnMedium = 3;
constexpr std::uint64_t kCopiesInQuota = 2;  // B+ tree pages are partly empty.

std::string mebibytes(std::uint64_t bytes) { return report::count_text(bytes >> 20U) + " MiB"; }

Result<void> check_machine(const FreeBytes& free, std::uint64_t bytes, const ClientPlan& plan,
                           std::string_view machine) {
  const bool has_log = plan.durability != record::kNoLog;
  const bool in_shm = plan.durability == "memory";
  const std::uint64_t on_medium = has_log ? kCopiesOnMedium * bytes : 0;
  const FreeBytes needed{{"memory", kCopiesInMemory * bytes + (in_shm ? on_medium : 0)},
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

Result<void> check_all(const SessionContext& context, std::uint64_t bytes) {
  const ClientPlan& plan = context.plan;
  TRY(check_machine(cluster::free_bytes_here(), plan.servers_here * bytes, plan, "this machine"));
  if (plan.fleet_facts.contains("machines")) {
    for (const record::Json& machine : plan.fleet_facts.at("machines")) {
      TRY(check_machine(machine.value("free_bytes", FreeBytes()), bytes, plan,
                        machine.value("name", "")));
    }
  }
  return check_quota(context, bytes);
}

}  // namespace

Result<void> check_room_for_preload(const SessionContext& context) {
  const std::uint64_t bytes = context.load.state_bytes + context.load.workload.mix.preload_bytes();
  // Nodes that have served an earlier run use the room that they took then.
  const bool is_reused = context.starts_nodes && !context.nodes_are_new;
  if (bytes == 0 || context.plan.is_external || is_reused) {
    return {};
  }
  const auto checked = check_all(context, bytes);
  return checked ? checked
                 : checked.failure()
                       .prefixed("preloading {} needs ", mebibytes(bytes))
                       .advise("choose {}",
                               context.plan.objects.model ? "fewer nodes" : "a smaller state");
}

Result<void> check_room_here(const ClientPlan& plan, const FreeBytes& free) {
  const std::uint64_t bytes = plan.load.state_bytes + plan.load.workload.mix.preload_bytes();
  return check_machine(free, plan.servers_here * bytes, plan, "this machine");
}

std::string preload_progress(std::uint64_t done, std::uint64_t total, std::string_view unit) {
  constexpr std::uint64_t kWidth = 20;
  return fmt::format("preloading [{:.<{}}] {} of {} {}", std::string(done * kWidth / total, '#'),
                     kWidth, report::count_text(done), report::count_text(total), unit);
}

}  // namespace raftperf::run
