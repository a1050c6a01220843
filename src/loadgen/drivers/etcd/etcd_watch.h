// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "drivers/tcp/tls.h"
#include "kubernetes/drivers/object_store.h"
#include "net/socket.h"

namespace raftperf::drivers {

struct WatchedKeys {
  std::string prefix;
  std::vector<load::Group> groups;
};

/// Connects to one member. `tls` may be null, and `token` empty.
Result<std::unique_ptr<WatchFeed>> open_etcd_feed(const net::Endpoint& member,
                                                  std::shared_ptr<const TlsClient> tls,
                                                  const std::string& token, WatchedKeys keys,
                                                  load::TimePoint deadline);

}  // namespace raftperf::drivers
