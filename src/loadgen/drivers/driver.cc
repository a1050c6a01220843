// SPDX-License-Identifier: Apache-2.0
#include "drivers/driver.h"

#include <dlfcn.h>
#include <fmt/format.h>

#include <algorithm>

#include "base/files.h"
#include "base/nearest.h"
#include "drivers/protocol.h"

namespace raftperf::drivers {
namespace {

constexpr std::string_view kPluginPrefix = "raftperf-driver-";
constexpr std::string_view kPluginSuffix = ".so";

Result<const DriverFactory*> load_plugin(const std::filesystem::path& path) {
  // Never closed: a client library may have started threads of its own.
  void* library = ::dlopen(path.c_str(), RTLD_NOW | RTLD_LOCAL);
  if (library == nullptr) {
    return Error::io("plug-in cannot be loaded: {}", ::dlerror());
  }
  const auto entry = reinterpret_cast<decltype(&raftperf_driver)>(::dlsym(library, kPluginSymbol));
  if (entry == nullptr) {
    return Error::invalid("{} is not a driver plug-in: it exports no {}", path.string(),
                          kPluginSymbol);
  }
  const DriverFactory* factory = entry();
  if (factory == nullptr) {
    return Error::invalid("{} offers no driver", path.string());
  }
  // First of all: what follows in the structure may differ between interfaces.
  if (factory->abi != kPluginAbi) {
    return Error::unsupported(
        "{} was built for plug-in interface {}, this raftperf has {}: build "
        "it again",
        path.string(), factory->abi, kPluginAbi);
  }
  if (factory->create == nullptr) {
    return Error::invalid("{} offers no driver", path.string());
  }
  return factory;
}

}  // namespace

std::vector<std::string> known_protocols(const std::filesystem::path& plugin_dir) {
  std::vector<std::string> protocols;
  for (const Protocol* protocol : all_protocols()) {
    if (protocol->driver != nullptr) {
      protocols.emplace_back(protocol->name);
    }
  }
  for (const std::filesystem::path& entry : entries_of(plugin_dir)) {
    const std::string name = entry.filename();
    if (name.starts_with(kPluginPrefix) && name.ends_with(kPluginSuffix)) {
      protocols.push_back(name.substr(kPluginPrefix.size(),
                                      name.size() - kPluginPrefix.size() - kPluginSuffix.size()));
    }
  }
  std::sort(protocols.begin(), protocols.end());
  return protocols;
}

Result<const DriverFactory*> find_driver(const std::string& protocol,
                                         const std::filesystem::path& plugin_dir) {
  if (const DriverFactory* factory = protocol_named(protocol).driver) {
    return factory;
  }
  const auto known = known_protocols(plugin_dir);
  if (std::find(known.begin(), known.end(), protocol) == known.end()) {
    return Error::not_found("no driver for protocol '{}' in {}{}", protocol, plugin_dir.string(),
                            did_you_mean(protocol, known));
  }
  return load_plugin(plugin_dir / fmt::format("{}{}{}", kPluginPrefix, protocol, kPluginSuffix));
}

}  // namespace raftperf::drivers
