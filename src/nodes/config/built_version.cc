// SPDX-License-Identifier: Apache-2.0
#include "config/built_version.h"

#include <fstream>

namespace raftperf::cluster {

std::string built_version(const SystemDescriptor& system, const std::filesystem::path& build) {
  std::string version;
  if (const Availability available = find_executable(system, build); available.built) {
    std::ifstream file(available.executable.string() + ".version");
    std::getline(file, version);
  }
  return version.empty() ? system.version : version;
}

}  // namespace raftperf::cluster
