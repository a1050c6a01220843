// SPDX-License-Identifier: Apache-2.0
//
// The question of `raftperf machine`, put to this machine or to those of a fleet.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

#include "base/exit_status.h"
#include "host/fleet.h"
#include "workload/time.h"

namespace raftperf::machine {

struct SurveyRequest {
  bool is_about_disk = false;  ///< Else it is a survey.
  std::string directory;       ///< A survey has its own if this is empty.
  load::Duration length{0};
  load::Duration p99_target{0};  ///< Used only by a survey.
};

struct Reply {
  ExitStatus status = kDone;
  std::string text;
  nlohmann::ordered_json json;
};

/// An Error reports a problem with the directory.
Result<Reply> survey_here(const SurveyRequest& request, const cluster::Interrupted& interrupted);

/// Surveys every machine, or checks the disk of every node. An Error names a machine.
Result<Reply> survey_fleet(const cluster::Inventory& fleet, const SurveyRequest& request,
                           const cluster::Interrupted& interrupted);

/// `raftperf host survey`: what `survey_fleet` starts on each machine. Returns an exit status.
int survey_main();

}  // namespace raftperf::machine
