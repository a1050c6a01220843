// SPDX-License-Identifier: Apache-2.0
#include "plan/plan_access.h"

#include <array>

namespace raftperf::run {
namespace {

struct AccessOption {
  const char* option;
  const char* setting;
};
constexpr std::array<AccessOption, 5> kAccessOptions{{{"cacert", "tls_ca"},
                                                      {"cert", "tls_cert"},
                                                      {"key", "tls_key"},
                                                      {"user", "user"},
                                                      {"password-file", "password_file"}}};

}  // namespace

Result<void> plan_access(const Options& options, Plan& plan) {
  auto& settings = plan.load.driver.settings;
  for (const auto& [option, setting] : kAccessOptions) {
    if (!options.has_value(option)) {
      continue;
    }
    const auto knob = plan.servers->knobs.find(setting);
    if (knob == plan.servers->knobs.end() || !knob->second.is_access) {
      return Error::invalid("--{}: not supported by the {} driver", option, plan.protocol)
          .advise("see \"TLS and passwords\" in systems/README.md");
    }
    if (!options.has_value("nodes")) {
      return Error::invalid("--{}: requires --nodes", option);
    }
    if (plan.start.knobs.contains(setting)) {
      return Error::invalid("--{} and --set {} are the same setting", option, setting)
          .advise("give only one");
    }
    settings[setting] = options.text(option);
  }
  const std::string& user = options.text("user");
  if (const std::size_t colon = user.find(':'); colon != std::string::npos) {
    settings["user"] = user.substr(0, colon);
    settings["password"] = user.substr(colon + 1);
  }
  if (options.has_value("cert")) {
    settings.emplace("tls_ca", "system");
  }
  plan.status_protocol.settings.insert(settings.begin(), settings.end());
  return {};
}

}  // namespace raftperf::run
