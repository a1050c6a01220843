// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>

#include "config/system_descriptor.h"

namespace raftperf::cluster {

struct ServerChecksum {
  enum class Coverage : std::uint8_t {
    kComplete,
    kOutOfReach,  ///< Some files are only on the nodes' machines, or cannot be read.
    kUndeclared,  ///< A script or an interpreter may run files that the definition does not list.
  };

  std::string value;  ///< Empty if the server is not built, or each node has its own copy.
  Coverage coverage = Coverage::kOutOfReach;
};

/// One checksum of what a node runs: its programs with their interpreters and shared libraries, the
/// definition's `files`, and every file that an argument, a variable or one of `knobs` names.
/// Thread-safe.
ServerChecksum server_checksum(const SystemDescriptor& system,
                               const std::map<std::string, std::string>& knobs,
                               const std::filesystem::path& build, bool is_on_fleet);

}  // namespace raftperf::cluster
