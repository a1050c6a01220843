// SPDX-License-Identifier: Apache-2.0
//
// What can be measured on this machine?
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "machine/phase.h"

namespace raftperf::machine {

struct Survey {
  std::size_t cores = 0;  ///< The cores that this process may run on.
  /// The CPU quota of this process's control groups. A quota of the host cannot be read.
  std::optional<double> quota_cores{};
  std::vector<Phase> phases{};
  std::filesystem::path directory{};  ///< Where the synced logs were written.
  std::string sync_problem{};         ///< Why there are no phases with syncs.
  bool is_interrupted = false;

  /// Null if it was not measured.
  [[nodiscard]] const Phase* phase(Strain strain) const;
};

/// Every strain in turn, for about `length` in all. The syncs go to `directory`; if that is empty,
/// to where the nodes of a local cluster keep their logs.
Survey survey_machine(load::Duration length, const std::filesystem::path& directory,
                      const cluster::Interrupted& interrupted);

/// What an experiment on this machine is going to do.
struct Intent {
  bool syncs = false;  ///< Its nodes sync their logs to the disk.
  load::Duration p99_target{0};
};

/// The part of the survey that an experiment needs. Takes 2 s, and 3.6 s if the machine pauses
/// under syncs. Returns one line, the problem and then what helps, if the results will not be
/// valid. REQUIRES: the experiment's nodes do not run yet, since they would count as other
/// programs.
std::optional<std::string> forecast(const Intent& intent, const cluster::Interrupted& interrupted);

}  // namespace raftperf::machine
