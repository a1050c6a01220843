// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include "cluster/cluster.h"

namespace raftperf::cluster {

/// What a run uses besides the system itself.
struct FleetFeatures {
  bool network_faults = false;
  bool several_clients = false;
};

/// Checks and installs the software that a system needs on a fleet, other than what is pushed.
class Provisioner {
 public:
  /// Borrows the cluster. REQUIRES: it is on `place.fleet`.
  Provisioner(const Cluster& cluster, const ClusterPlace& place, FleetFeatures features,
              Interrupted interrupted);

  /// What is missing or too old. Changes nothing.
  Result<std::vector<Difference>> check();

  /// Installs the missing packages, also on machines that are not managed, then checks versions.
  Result<void> install(const Notice& notice);

  /// Before a start: installs only on managed machines, then checks versions. Returns each
  /// machine's path of the executable, or "" unless it `is_installed_on_nodes`.
  Result<std::vector<std::string>> prepare(const Notice& notice);

 private:
  struct Software {
    std::vector<std::string> packages;
    std::vector<SystemDescriptor::Requirement> requirements;
    std::string find_executable;  ///< A shell command.

    // Set by `inspect`.
    std::string missing_packages;
    std::string executable;
    std::vector<Difference> differences;
  };

  Result<void> inspect_machine(Host& host, Software& software) const;
  Result<void> inspect();
  [[nodiscard]] Result<void> verify(const Notice& notice) const;

  const Hosts& hosts_;
  const SystemDescriptor& system_;
  const bool is_managed_;
  const Interrupted interrupted_;
  std::vector<Software> software_;  ///< One entry for each of `hosts_`.
};

/// The version in a program's output: the first number after the word "version", or else the first
/// number. "" if there is none.
std::string version_in(std::string output);

}  // namespace raftperf::cluster
