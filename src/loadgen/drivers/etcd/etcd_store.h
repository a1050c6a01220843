// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>

#include "drivers/status_source.h"
#include "kubernetes/drivers/object_store.h"
#include "net/socket.h"

namespace raftperf::drivers {

/// Does not connect. REQUIRES: the source has a prefix.
Result<std::unique_ptr<ObjectStore>> make_etcd_store(const cluster::StatusSource& source,
                                                     const net::Endpoint& member);

}  // namespace raftperf::drivers
