// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstddef>

#include "drivers/status_probe.h"

namespace raftperf::cluster {

/// What `StatusProbe::write` appends.
inline constexpr std::array<std::byte, 8> kWireProbePayload{};

/// Probes that use the status request of wire/SPEC.md.
Result<Probes> make_wire_probes(const StatusSource& source, const Endpoints& endpoints);

}  // namespace raftperf::cluster
