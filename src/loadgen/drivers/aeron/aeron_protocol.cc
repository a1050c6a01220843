// SPDX-License-Identifier: Apache-2.0
#include "base/units.h"
#include "drivers/http/http_probe.h"
#include "drivers/protocol.h"
#include "wire/cpp/ledger.h"

namespace raftperf::drivers {
namespace {

Baseline echo_baseline(const SettingMap& /*request*/) { return {.program = "raftperf-aeron-echo"}; }

/// Aeron's `ingressEndpoints`: "0=host:port,1=host:port". A node's index is its member id.
Result<Addresses> parse_ingress_endpoints(std::string_view list) {
  if (list.find('=') == std::string_view::npos) {
    return parse_host_ports(list);
  }
  const std::vector<std::string_view> items = split_addresses(list);
  Addresses addresses{.nodes = std::vector<net::Endpoint>(items.size())};
  for (const std::string_view item : items) {
    const std::size_t equals = item.find('=');
    const auto id = parse_digits<std::size_t>(item.substr(0, equals));
    if (!id || *id >= items.size() || addresses.nodes[*id].port != 0) {
      return Error::invalid("member ids must count from 0 without gaps")
          .advise("example: 0=a:9002,1=b:9002");
    }
    TRY_ASSIGN(addresses.nodes[*id], net::parse_endpoint(item.substr(equals + 1)));
  }
  return addresses;
}

}  // namespace

extern constexpr Protocol kAeronProtocol{.name = "aeron",
                                         .make_probes = cluster::make_http_probes,
                                         .baseline = echo_baseline,
                                         .parse_addresses = parse_ingress_endpoints,
                                         // The correlation id precedes the payload.
                                         .identity_size = 8 + wire::kIdentitySize,
                                         .client_cpu_us = 2.2,
                                         .delays_apply = true};

}  // namespace raftperf::drivers
