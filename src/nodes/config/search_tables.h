// SPDX-License-Identifier: Apache-2.0
//
// The tables of a system definition that `chaos --random` uses.
#pragma once

#include <map>
#include <string>

#include "config/system_descriptor.h"
#include "config/toml_reader.h"

namespace raftperf::cluster {

/// A table of knobs and their values. REQUIRES: the knobs have been read.
std::map<std::string, std::string> read_knob_values(TomlReader& parent, const char* key,
                                                    const TomlReader::Mistakes& mistakes,
                                                    const SystemDescriptor& system);

/// Reads `elections`, `vary` and `defects`. REQUIRES: the knobs have been read.
void read_search_tables(TomlReader& top, const TomlReader::Mistakes& mistakes,
                        SystemDescriptor& system);

}  // namespace raftperf::cluster
