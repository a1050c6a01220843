// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "drivers/status_probe.h"

namespace raftperf::cluster {

/// Probes that use the four-letter words, and a client session for the run's keys.
Result<Probes> make_zookeeper_probes(const StatusSource& source, const Endpoints& endpoints);

/// Reads what a ZooKeeper at `address` answers to the word srvr.
Result<NodeStatus> parse_zookeeper_state(std::string_view text, std::string_view address);

}  // namespace raftperf::cluster
