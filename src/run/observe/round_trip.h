// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>

#include "net/socket.h"
#include "workload/time.h"

namespace raftperf::observe {

/// The network's round trip to a node, as the kernel measures it in a TCP handshake. Nothing if the
/// node takes no connection within half a second.
std::optional<load::Duration> round_trip_to(const net::Endpoint& node);

}  // namespace raftperf::observe
