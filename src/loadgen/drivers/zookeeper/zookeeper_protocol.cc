// SPDX-License-Identifier: Apache-2.0
#include "drivers/protocol.h"
#include "drivers/zookeeper/zookeeper_probe.h"

namespace raftperf::drivers {
namespace {

constexpr std::uint16_t kDefaultPort = 2181;

/// "host[:port],host[:port][/chroot]".
Result<Addresses> parse_connect_string(std::string_view list) {
  if (list.find("://") != std::string_view::npos) {
    return parse_host_ports(list);
  }
  Addresses addresses;
  list.remove_suffix(list.ends_with('/') ? 1 : 0);
  const std::string_view hosts = list.substr(0, list.find('/'));
  addresses.key_root = list.substr(hosts.size());
  for (const std::string_view host : split_addresses(hosts)) {
    TRY_ASSIGN(addresses.nodes.emplace_back(), parse_with_default_port(host, kDefaultPort));
  }
  return addresses;
}

bool is_zookeeper_denial(std::string_view words) { return words == "not authenticated"; }

std::string set_parent(const std::string& prefix, SettingMap& driver) {
  std::string path = prefix.starts_with('/') ? prefix : '/' + prefix;
  driver["parent"] = path.substr(0, path.size() - 1);
  return path;
}

}  // namespace

extern constexpr Protocol kZookeeperProtocol{.name = "zookeeper",
                                             .make_probes = cluster::make_zookeeper_probes,
                                             .parse_addresses = parse_connect_string,
                                             .denies_access = is_zookeeper_denial,
                                             .client_cpu_us = 23,
                                             .confine_keys = set_parent,
                                             .counts_by_prefix = true,
                                             .reads_own_copy = true,
                                             .always_reports_state = true};

}  // namespace raftperf::drivers
