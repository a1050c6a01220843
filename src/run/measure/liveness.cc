// SPDX-License-Identifier: Apache-2.0
#include "measure/liveness.h"

#include <array>
#include <string_view>
#include <utility>

#include "drivers/protocol.h"
#include "measure/single_requests.h"

namespace raftperf::run {
namespace {

/// Each protocol's read for a system definition without a read request. An error is a good enough
/// reply.
constexpr std::array<std::pair<std::string_view, std::string_view>, 2> kHarmlessReads{
    {{"http", "/"}, {"grpc", "grpc.health.v1.Health/Check"}}};

drivers::DriverConfig reading_config(const SessionContext& context) {
  drivers::DriverConfig config = driver_config(context.load);
  config.connections = config.in_flight_max = 1;
  config.reads = true;
  for (const auto& [protocol, read] : kHarmlessReads) {
    if (protocol == context.plan.protocol) {
      const std::string key(drivers::protocol_named(protocol).requests->read_key);
      config.settings[key] =
          config.settings[key].empty() ? std::string(read) : config.settings[key];
    }
  }
  return config;
}

}  // namespace

bool ignores_request(const SessionContext& context, const net::Endpoint& node,
                     std::chrono::milliseconds timeout) {
  if (context.factory == nullptr) {
    return false;
  }
  drivers::DriverConfig config = reading_config(context);
  config.nodes = {node};
  config.connect_timeout = timeout;
  const load::Operation read{.id = {},
                             .kind = OperationKind::kGet,
                             .value_size = config.value_size,
                             .key = context.load.workload.key_first};
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  SingleRequests requests(std::move(config), context.signals);
  if (requests.connect(*context.factory) &&
      requests.send(read, timeout).reason != load::Reason::kTimeout) {
    return false;
  }
  return std::chrono::steady_clock::now() >= deadline;
}

}  // namespace raftperf::run
