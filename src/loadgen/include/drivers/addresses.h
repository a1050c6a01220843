// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "net/socket.h"

namespace raftperf::drivers {

using SettingMap = std::map<std::string, std::string>;

/// What a list of server addresses says, in the syntax of a system's own client.
struct Addresses {
  std::vector<net::Endpoint> nodes;
  SettingMap settings;   ///< Defaults that the list implies, such as TLS for https://.
  std::string key_root;  ///< A path that all keys must be below; empty: none.
};

/// The items of a comma-separated list, without surrounding blanks.
std::vector<std::string_view> split_addresses(std::string_view list);
/// `host:port`, or `host` with the given port.
Result<net::Endpoint> parse_with_default_port(std::string_view address, std::uint16_t port);

/// A list of `host:port`.
Result<Addresses> parse_host_ports(std::string_view list);
/// Also accepts http:// and https:// URLs without a path.
Result<Addresses> parse_urls(std::string_view list);

}  // namespace raftperf::drivers
