// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>

namespace raftperf::run {

/// Where this program lives: its build folder and the source tree around it, or one folder with all
/// of it where it is installed; and where the machines of a fleet are described.
struct Place {
  std::filesystem::path executable;
  std::filesystem::path build;  ///< Holds the servers, the stub and the driver plug-ins.
  std::filesystem::path root;   ///< Holds systems/; RAFTPERF_ROOT overrides it.
  /// .env in the source tree, or in the current folder if installed; RAFTPERF_ENV overrides it.
  std::filesystem::path env{};
  /// Plans are only listed, so neither a fleet nor the servers for it need to exist.
  bool is_dry_run = false;

  static Place find();
};

}  // namespace raftperf::run
