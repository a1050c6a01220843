// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <string>

#include "drivers/tcp/tls.h"
#include "kubernetes/drivers/object_store.h"
#include "net/socket.h"

namespace raftperf::drivers {

/// Connects to one member. `tls` may be null, and `token` empty.
Result<std::unique_ptr<WatchFeed>> open_etcd_feed(const net::Endpoint& member,
                                                  std::shared_ptr<const TlsClient> tls,
                                                  const std::string& token, std::string prefix,
                                                  load::TimePoint deadline);

}  // namespace raftperf::drivers
