// SPDX-License-Identifier: Apache-2.0
#include "drivers/grpc/grpc_keys.h"

#include <string_view>

namespace raftperf::drivers {

std::string confine_grpc_keys(const std::string& prefix, SettingMap& driver) {
  constexpr std::string_view kTemplateKey = "\"raftperf/";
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

}  // namespace raftperf::drivers
