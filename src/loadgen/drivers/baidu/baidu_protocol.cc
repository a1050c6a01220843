// SPDX-License-Identifier: Apache-2.0
#include "drivers/baidu/braft_peer.h"
#include "drivers/baidu/braft_probe.h"
#include "drivers/driver.h"
#include "drivers/protocol.h"

namespace raftperf::drivers {
namespace {

/// braft's `--conf`, "ip:port:index,...," and brpc's "list://ip:port,...".
Result<Addresses> parse_configuration(std::string_view list) {
  constexpr std::string_view kScheme = "list://";
  list.remove_prefix(list.starts_with(kScheme) ? kScheme.size() : 0);
  list.remove_suffix(list.ends_with(',') ? 1 : 0);
  if (list.find("://") != std::string_view::npos) {
    return parse_host_ports(list);
  }
  Addresses addresses;
  for (const std::string_view peer : split_addresses(list)) {
    TRY_ASSIGN(addresses.nodes.emplace_back(), net::parse_endpoint(address_of_peer(peer)));
  }
  return addresses;
}

}  // namespace

extern constexpr Protocol kBaiduProtocol{.name = "baidu",
                                         .driver = &kBaiduDriver,
                                         .make_probes = cluster::make_braft_probes,
                                         .baseline = stub_baseline,
                                         .parse_addresses = parse_configuration,
                                         .has_registers = true,
                                         .client_cpu_us = 0.81};

}  // namespace raftperf::drivers
