// SPDX-License-Identifier: Apache-2.0
#include "drivers/status_source.h"

#include <nlohmann/json.hpp>

namespace raftperf::cluster {

std::string StatusSource::setting(const std::string& name) const {
  const auto found = settings.find(name);
  return found == settings.end() ? "" : found->second;
}

void to_json(nlohmann::json& json, const StatusSource& source) {
  json = {{"protocol", source.protocol},   {"settings", source.settings},
          {"prefix", source.prefix},       {"counts", source.counts},
          {"via_proxy", source.via_proxy}, {"active_groups", source.active_groups}};
}

void from_json(const nlohmann::json& json, StatusSource& source) {
  if (json.is_string()) {
    source = StatusSource(json.get<std::string>());
    return;
  }
  json.at("protocol").get_to(source.protocol);
  json.at("settings").get_to(source.settings);
  json.at("prefix").get_to(source.prefix);
  json.at("counts").get_to(source.counts);
  json.at("via_proxy").get_to(source.via_proxy);
  json.at("active_groups").get_to(source.active_groups);
}

}  // namespace raftperf::cluster
