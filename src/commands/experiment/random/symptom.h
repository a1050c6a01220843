// SPDX-License-Identifier: Apache-2.0
//
// What tells one failure of `chaos --random` from another.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "conclude/conclusion.h"
#include "config/system_descriptor.h"
#include "record/run_record.h"

namespace raftperf::experiment {

struct Symptom {
  /// What happened, with its proof: the operations of a history, or lines of a node's log.
  conclude::Statement statement;
  std::string finding;    ///< The statement's code, or "stale_read".
  std::string summary{};  ///< A summary of a node's last log lines, or of those that it repeats.
  std::string known{};    ///< The title of the defect that it matches; empty if it is new.
  /// Whether disk errors were triggered. Set only for a node that keeps running, whose complaint
  /// may be the same for very different causes.
  bool follows_disk_errors = false;
  bool follows_change = false;  ///< A stall in a run that changed the membership.
  int episode = 0;  ///< The last episode begun before the failure; 0 if that is not known.
  double at_s = 0;  ///< When it happened, since the start of the window.

  /// Whether the cluster only took too long, which other rounds may have caused.
  [[nodiscard]] bool is_stall() const;
  [[nodiscard]] bool is_like(const Symptom& other) const;
};

/// "safety_violated", the code of the system's first failure, or empty. The validity of the
/// measurement plays no part.
std::string failure_code(const record::RunRecord& record);

/// The distinct symptoms of a run that failed. `knobs` are all that its nodes had.
std::vector<Symptom> symptoms_of(
    const record::RunRecord& record, const std::map<std::string, std::string>& knobs,
    const std::map<std::string, cluster::SystemDescriptor::Defect>& defects);

/// Whether the run's longest stall is put down to a machine that did not run the nodes.
bool is_machine_to_blame(const record::RunRecord& record);

}  // namespace raftperf::experiment
