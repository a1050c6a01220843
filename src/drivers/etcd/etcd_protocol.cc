// SPDX-License-Identifier: Apache-2.0
#include "drivers/etcd/etcd_probe.h"
#include "drivers/etcd/etcd_store.h"
#include "drivers/protocol.h"

namespace raftperf::drivers {
namespace {

/// How a key starts in a request of systems/etcd/system.toml.
constexpr std::string_view kTemplateKey = "\"raftperf/";

std::string rewrite_requests(const std::string& prefix, SettingMap& driver) {
  const auto write = driver.find("request");
  if (write == driver.end() || write->second.find(kTemplateKey) == std::string::npos) {
    return "";
  }
  for (auto& [name, text] : driver) {
    for (std::size_t at = text.find(kTemplateKey); at != std::string::npos;
         at = text.find(kTemplateKey, at + prefix.size())) {
      text.replace(at + 1, kTemplateKey.size() - 1, prefix);
    }
  }
  return prefix;
}

}  // namespace

extern constexpr Protocol kEtcdProtocol{.name = "etcd",
                                        .make_probes = cluster::make_etcd_probes,
                                        .parse_addresses = parse_urls,
                                        .confine_keys = rewrite_requests,
                                        .make_store = make_etcd_store,
                                        .changes_members = true,
                                        .counts_by_prefix = true,
                                        .always_reports_state = true};

}  // namespace raftperf::drivers
