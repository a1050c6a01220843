// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "host/process.h"

namespace raftperf::e2e {

/// Whether network faults and --rtt can work here. Asks unshare(1), so that a defect in the tool's
/// own code fails tests instead of skipping them.
inline bool can_emulate_network() {
  const auto nft = cluster::find_program("nft");
  return nft && cluster::find_program("ip") &&
         (cluster::output_of({"unshare", "-n", *nft, "list tables"}) ||
          cluster::output_of({"unshare", "-Urn", *nft, "list tables"}));
}

inline constexpr const char* kNeedsNamespaces = "needs root or user namespaces, ip and nft";

}  // namespace raftperf::e2e
