// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "drivers/status_probe.h"

namespace raftperf::cluster {

/// Probes that use etcd's gRPC API, as etcdctl does.
Result<Probes> make_etcd_probes(const StatusSource& source, const Endpoints& endpoints);

}  // namespace raftperf::cluster
