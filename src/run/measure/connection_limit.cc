// SPDX-License-Identifier: Apache-2.0
#include "measure/connection_limit.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "measure/replica_access.h"
#include "measure/single_requests.h"

namespace raftperf::run {
namespace {

constexpr std::uint32_t kAlwaysAccepted = 16;
/// Servers enforce their limit by closing a connection soon after the kernel has accepted it.
constexpr std::chrono::milliseconds kQuiet{200};

std::uint32_t count_accepted(const SessionContext& context, std::uint32_t node,
                             std::uint32_t count) {
  drivers::DriverConfig config = driver_config(context.load);
  config.nodes = {config.nodes[node]};
  config.connections = count;
  SingleRequests requests(config, context.signals);
  return requests.connect(*context.factory) ? requests.settled_connections(kQuiet) : 0;
}

}  // namespace

Result<std::uint32_t> fit_connections(const SessionContext& context, std::uint32_t node) {
  RunPlan load = context.load;
  const bool per_slot = context.factory->connections == drivers::Connections::kOnePerSlot;
  const std::uint32_t needed =
      per_slot ? load.outstanding / load.clients : load.driver.connections * load.workers;
  const bool is_known_to_fit =
      !context.plan.is_external && per_slot && needed <= context.plan.connections_known_to_fit;
  if (needed <= kAlwaysAccepted || is_known_to_fit ||
      context.factory->connections == drivers::Connections::kOwn) {
    return load.outstanding;
  }
  const std::uint32_t accepted = count_accepted(context, node, needed);
  std::this_thread::sleep_for(kQuiet);  // The server must see them close before the run connects.
  if (accepted == needed || accepted == 0) {  // If none, the run reports why.
    return load.outstanding;
  }
  const std::string limit = fmt::format("{} accepts only {} of {} connections",
                                        net::to_string(load.driver.nodes[node]), accepted, needed);
  // The rest is for status probes and for other clients on this host.
  const std::uint32_t usable = std::max(1U, accepted * 3 / 4) * (per_slot ? load.clients : 1);
  const bool is_open = load.mode == load::LoadMode::kOpen;
  if (per_slot && is_open && !is_option_given(context.plan, "max_inflight")) {
    load.outstanding = usable;
    context.callbacks.notice(fmt::format("{}; continuing with --max-inflight {}", limit, usable));
    TRY(check(load));
    return usable;
  }
  return Error::refused(limit).advise("use {} {}, or raise the server's connection limit",
                                      !per_slot ? "--connections"
                                      : is_open ? "--max-inflight"
                                                : "--threads",
                                      per_slot ? usable : std::max(1U, usable / load.workers));
}

}  // namespace raftperf::run
