// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <string>

#include "host/namespaces.h"

namespace raftperf::fault {

/// An address and the namespace that has it.
struct PingEnd {
  const cluster::NetworkNamespace& network;
  std::string address;
};

/// The median of `count` UDP round trips. An Error if none of them completes.
Result<std::chrono::nanoseconds> ping(const PingEnd& from, const PingEnd& to, int count);

}  // namespace raftperf::fault
