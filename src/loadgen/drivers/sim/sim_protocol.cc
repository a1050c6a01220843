// SPDX-License-Identifier: Apache-2.0
#include "drivers/driver.h"
#include "drivers/protocol.h"

namespace raftperf::drivers {

extern constexpr Protocol kSimProtocol{.name = "sim", .driver = &kSimDriver};

}  // namespace raftperf::drivers
