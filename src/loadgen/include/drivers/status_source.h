// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <utility>

namespace raftperf::cluster {

/// The protocol name for nodes that do not report their state. The probe then only says whether a
/// node accepts connections.
inline constexpr std::string_view kUnreportedState = "none";

/// How to ask the nodes of a cluster for their status. A protocol's name converts to it.
struct StatusSource {
  StatusSource() = default;
  StatusSource(const char* name) : protocol(name) {}
  StatusSource(std::string_view name) : protocol(name) {}
  StatusSource(std::string name) : protocol(std::move(name)) {}

  [[nodiscard]] bool is_unreported() const noexcept { return protocol == kUnreportedState; }
  /// Empty if it is not set.
  [[nodiscard]] std::string setting(const std::string& name) const;

  std::string protocol;
  /// The settings of `[leader]` in the system definition, and the driver's, such as TLS and login.
  std::map<std::string, std::string> settings;
  std::string prefix;   ///< The run's key prefix, ending in a slash; empty: the protocol's default.
  bool counts = false;  ///< Report operation count and checksum even where that is expensive.
  bool via_proxy = false;           ///< An address may lead to a different member on each request.
  std::uint32_t active_groups = 1;  ///< A status has the sums of so many Raft groups.
};

void to_json(nlohmann::json& json, const StatusSource& source);
/// Also accepts a protocol's name.
void from_json(const nlohmann::json& json, StatusSource& source);

}  // namespace raftperf::cluster
