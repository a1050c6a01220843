// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <future>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "host/usage.h"
#include "net/socket.h"

namespace raftperf::cluster {

inline const std::string kFarewell = "leaving";          // The last line to who watches.
inline constexpr std::string_view kKeeperDone = "done";  ///< The answer to an order.

Result<std::string> ask_keeper(const net::Endpoint& keeper, const std::string& request,
                               std::chrono::milliseconds timeout);

/// The same on a connection that stays open.
Result<std::string> ask_keeper(const net::Endpoint& keeper, const FileDescriptor& connection,
                               const std::string& request, std::chrono::milliseconds timeout);

/// Sends one line without waiting.
void tell(const FileDescriptor& caller, const std::string& line);

/// Where the keepers of a cluster's nodes take requests.
struct Keepers {
  std::vector<std::optional<net::Endpoint>> nodes;  ///< Nothing for one that has none.
  std::string word;                                 ///< What they want to hear before an order.

  friend bool operator==(const Keepers&, const Keepers&) = default;

  /// Whether anybody can be asked.
  [[nodiscard]] bool any() const;
};

/// For each node; nothing where it is not known.
using NodeUsages = std::vector<std::optional<NodeUsage>>;

/// Asks what each node has used, which is under way when this returns.
std::future<NodeUsages> read_usage(const Keepers& keepers);

}  // namespace raftperf::cluster
