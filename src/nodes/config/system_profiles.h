// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "config/system_descriptor.h"
#include "config/toml_reader.h"

namespace raftperf::cluster {

/// Reads `[profiles]` and the request tables. REQUIRES: `system` has its protocol and knobs.
void read_profiles(TomlReader& top, SystemDescriptor& system);

}  // namespace raftperf::cluster
