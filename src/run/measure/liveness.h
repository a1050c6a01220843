// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>

#include "measure/session_context.h"

namespace raftperf::run {

/// Sends a node one request that changes nothing, and returns whether it gave no reaction within
/// `timeout`. Any reply, error or closed connection is a reaction. False if the protocol has no
/// such request, or if the user interrupts. Any thread may call it.
bool ignores_request(const SessionContext& context, const net::Endpoint& node,
                     std::chrono::milliseconds timeout);

}  // namespace raftperf::run
