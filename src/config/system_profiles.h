// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "base/toml_reader.h"
#include "config/system_descriptor.h"

namespace raftperf::cluster {

/// Reads `[profiles]` and the request tables. REQUIRES: `system` has its protocol and knobs.
void read_profiles(TomlReader& top, SystemDescriptor& system);

}  // namespace raftperf::cluster
