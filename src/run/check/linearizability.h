// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <string>

#include "host/process.h"
#include "load/history.h"
#include "record/run_record.h"

namespace raftperf::run {

/// The program that runs Porcupine, among those in `build`.
Result<std::filesystem::path> find_checker(const std::filesystem::path& build);

struct CheckRequest {
  std::filesystem::path build;
  std::filesystem::path results;  ///< Gets the visualization, and keeps a history that is not ok.
  load::TimePoint origin;         ///< The start of the measurement.
  load::Duration timeout{0};
  bool allows_stale_reads = false;
  std::string incomplete;  ///< Why the history cannot confirm the run; it can still refute it.
  cluster::Interrupted interrupted;
};

struct HistoryVerdict {
  record::LinearizabilityRecord result;
  std::string detail;
  bool has_timed_out = false;
  bool has_stale_read = false;  ///< An allowed stale read occurred; `result.witness` shows it.
};

/// Blocks. Anything that prevents the check makes the verdict undecided.
HistoryVerdict check_history(const load::History& history, const CheckRequest& request);

}  // namespace raftperf::run
