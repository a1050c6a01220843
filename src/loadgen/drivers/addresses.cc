// SPDX-License-Identifier: Apache-2.0
#include "drivers/addresses.h"

#include <fmt/format.h>

#include "base/text_input.h"

namespace raftperf::drivers {

std::vector<std::string_view> split_addresses(std::string_view list) {
  std::vector<std::string_view> items;
  while (true) {
    const std::size_t comma = list.find(',');
    items.push_back(strip_blanks(list.substr(0, comma)));
    if (comma == std::string_view::npos) {
      return items;
    }
    list.remove_prefix(comma + 1);
  }
}

Result<net::Endpoint> parse_with_default_port(std::string_view address, std::uint16_t port) {
  const bool has_port = address.find(':') != std::string_view::npos && !address.ends_with(']');
  return has_port ? net::parse_endpoint(address)
                  : net::parse_endpoint(fmt::format("{}:{}", address, port));
}

Result<Addresses> parse_host_ports(std::string_view list) {
  TRY_ASSIGN(auto nodes, net::parse_endpoints(list));
  return Addresses{.nodes = std::move(nodes)};
}

Result<Addresses> parse_urls(std::string_view list) {
  Addresses addresses;
  std::string_view first_scheme;
  for (const std::string_view url : split_addresses(list)) {
    const std::size_t end = url.find("://");
    if (end == std::string_view::npos) {
      TRY_ASSIGN(addresses.nodes.emplace_back(), net::parse_endpoint(url));
      continue;
    }
    const std::string_view scheme = url.substr(0, end);
    if (scheme != "http" && scheme != "https") {
      return Error::invalid("{}:// is not supported", scheme)
          .advise("use http://, https:// or host:port");
    }
    if (!first_scheme.empty() && scheme != first_scheme) {
      return Error::invalid("http:// and https:// are mixed")
          .advise("use one scheme for all nodes");
    }
    first_scheme = scheme;
    std::string_view address = url.substr(end + 3);
    address.remove_suffix(address.ends_with('/') ? 1 : 0);
    if (const std::size_t path = address.find_first_of("/?"); path != std::string_view::npos) {
      return Error::invalid("an address cannot have a path")
          .advise("use {}://{}", scheme, address.substr(0, path));
    }
    TRY_ASSIGN(addresses.nodes.emplace_back(),
               parse_with_default_port(address, scheme == "https" ? 443 : 80));
  }
  if (first_scheme == "https") {
    addresses.settings["tls_ca"] = "system";
  }
  return addresses;
}

}  // namespace raftperf::drivers
