// SPDX-License-Identifier: Apache-2.0
//
// A session's way to the ObjectStore of its cluster. Any thread, while the nodes of the load stay
// as they are. REQUIRES: the protocol has one.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "kubernetes/drivers/object_store.h"
#include "measure/session_context.h"

namespace raftperf::run {

/// The voters that respond.
std::vector<std::uint32_t> serving_nodes(const SessionContext& context);

Result<std::unique_ptr<drivers::ObjectStore>> open_store(const SessionContext& context,
                                                         std::uint32_t node);
/// On the leader, or on any node that serves.
Result<std::unique_ptr<drivers::ObjectStore>> open_store(const SessionContext& context);

}  // namespace raftperf::run
