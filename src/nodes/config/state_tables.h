// SPDX-License-Identifier: Apache-2.0
//
// The tables of a system definition about what its nodes store: snapshots, groups and limits on a
// payload.
#pragma once

#include "config/system_descriptor.h"
#include "config/toml_reader.h"

namespace raftperf::cluster {

/// REQUIRES, as the others: the knobs have been read.
void read_snapshots(TomlReader& top, const TomlReader::Mistakes& mistakes,
                    SystemDescriptor& system);
void read_groups(TomlReader& top, const TomlReader::Mistakes& mistakes, SystemDescriptor& system);
void read_payload_limits(TomlReader& top, SystemDescriptor& system);

}  // namespace raftperf::cluster
