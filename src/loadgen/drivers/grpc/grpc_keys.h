// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "drivers/protocol.h"

namespace raftperf::drivers {

/// `Protocol::confine_keys` for gRPC requests: `raftperf/` at the start of a quoted string becomes
/// the prefix.
std::string confine_grpc_keys(const std::string& prefix, SettingMap& driver);

}  // namespace raftperf::drivers
