// SPDX-License-Identifier: Apache-2.0
#include "drivers/driver.h"
#include "drivers/protocol.h"
#include "drivers/wire/wire_probe.h"
#include "wire/cpp/ledger.h"
#include "wire/cpp/state.h"

namespace raftperf::drivers {

extern constexpr Protocol kWireProtocol{.name = "wire",
                                        .driver = &kWireDriver,
                                        .make_probes = cluster::make_wire_probes,
                                        .baseline = stub_baseline,
                                        .identity_size = wire::kIdentitySize,
                                        .ballast_tag = wire::kBallastTag,
                                        .has_registers = true,
                                        .is_for_measuring = true,
                                        .client_cpu_us = 0.44,
                                        .member_control = MemberControl::kAtLeader,
                                        .delays_apply = true,
                                        .has_groups = true};

}  // namespace raftperf::drivers
