// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "drivers/status_probe.h"

namespace raftperf::cluster {

/// Probes that use the status request of wire/SPEC.md.
Result<Probes> make_wire_probes(const StatusSource& source, const Endpoints& endpoints);

}  // namespace raftperf::cluster
