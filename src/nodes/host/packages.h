// SPDX-License-Identifier: Apache-2.0
//
// Shell scripts that query and install Debian packages. A package may list alternatives: "a | b".
#pragma once

#include <string>
#include <vector>

namespace raftperf::cluster {

/// Sets the shell variable `missing` to the packages that are not installed.
std::string missing_packages_script(const std::vector<std::string>& packages);

/// Installs the missing packages with tools/apt-install, as root or with passwordless sudo, and
/// prints their names. Waits up to five minutes for each of apt's locks.
std::string install_script(const std::vector<std::string>& packages);

}  // namespace raftperf::cluster
