// SPDX-License-Identifier: Apache-2.0
#include "measure/connection_limit.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "measure/single_requests.h"

namespace raftperf::run {
namespace {

constexpr std::uint32_t kAlwaysAccepted = 16;
/// Servers enforce their limit by closing a connection soon after the kernel has accepted it.
constexpr std::chrono::milliseconds kQuiet{200};
constexpr std::string_view kCapOption = "max_inflight";

bool is_chosen(const Plan& plan) {
  return std::ranges::any_of(plan.options, [](const record::OptionRecord& option) {
    return option.name == kCapOption && option.source != "default" && option.source != "system";
  });
}

std::uint32_t count_accepted(const SessionState& state, std::uint32_t node, std::uint32_t count) {
  drivers::DriverConfig config = driver_config(state.load);
  config.nodes = {config.nodes[node]};
  config.connections = count;
  SingleRequests requests(config, state.signals);
  return requests.connect(*state.factory) ? requests.settled_connections(kQuiet) : 0;
}

}  // namespace

Result<void> fit_connections(SessionState& state, std::uint32_t node) {
  RunPlan& load = state.load;
  const bool per_slot = state.factory->connections == drivers::Connections::kOnePerSlot;
  const std::uint32_t needed =
      per_slot ? load.outstanding / load.clients : load.driver.connections * load.workers;
  const auto& servers = state.plan.servers;
  const bool is_known_to_fit = !state.plan.is_external && per_slot && servers &&
                               needed <= servers->in_flight_max.value_or(0);
  if (needed <= kAlwaysAccepted || is_known_to_fit ||
      state.factory->connections == drivers::Connections::kOwn) {
    return {};
  }
  const std::uint32_t accepted = count_accepted(state, node, needed);
  std::this_thread::sleep_for(kQuiet);  // The server must see them close before the run connects.
  if (accepted == needed || accepted == 0) {  // If none, the run reports why.
    return {};
  }
  const std::string limit = fmt::format("{} accepts only {} of {} connections",
                                        net::to_string(load.driver.nodes[node]), accepted, needed);
  // The rest is for status probes and for other clients on this host.
  const std::uint32_t usable = std::max(1U, accepted * 3 / 4) * (per_slot ? load.clients : 1);
  const bool is_open = load.mode == load::LoadMode::kOpen;
  if (per_slot && is_open && !is_chosen(state.plan)) {
    load.outstanding = usable;
    state.callbacks.notice(fmt::format("{}; continuing with --max-inflight {}", limit, usable));
    return check(load);
  }
  state.refuse();
  return Error{fmt::format("{}; use {} {}, or raise the server's connection limit", limit,
                           !per_slot ? "--connections"
                           : is_open ? "--max-inflight"
                                     : "--threads",
                           per_slot ? usable : std::max(1U, usable / load.workers))};
}

void record_connection_limit(SessionState& state) {
  for (record::OptionRecord& option : state.record.options) {
    if (option.name == kCapOption && state.load.outstanding != state.plan.load.outstanding) {
      option.value = std::to_string(state.load.outstanding);
      option.source = "system";
    }
  }
}

}  // namespace raftperf::run
