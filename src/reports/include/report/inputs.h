// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/exit_status.h"
#include "record/sweep_row.h"

namespace raftperf::report {

struct RunInput {
  std::filesystem::path folder;  ///< Holds run.hlog and timeline.csv, unless they were lost.
  record::RunRecord record;
  analysis::SweepRow row;  ///< The record as a row.
};

/// The result of `chaos --random`. It keeps the runs of only some rounds.
struct StoredSearch {
  std::filesystem::path folder;
  std::string headline{};
  std::vector<std::string> summary{};  ///< The lines that followed the headline.
  ExitStatus status = kDone;
  std::shared_ptr<const record::Json> json{};
};

/// Everything that a report is made from.
struct Inputs {
  std::vector<RunInput> runs;            ///< By start.
  std::vector<analysis::SweepRow> rows;  ///< Of the tables and of the runs, each run once.
  std::vector<std::string> left_out;     ///< What could not be read, and why; a line each.
  std::map<std::string, std::string> unmeasured{};  ///< System -> why it could not be measured.
  std::vector<StoredSearch> searches{};
};

/// Then its own conclusion is that of every command.
inline bool is_single_run(const Inputs& inputs) {
  return inputs.rows.size() == 1 && inputs.runs.size() == 1 && inputs.unmeasured.empty();
}

/// In the folder of a sweep: `Inputs::unmeasured` as a JSON object.
inline constexpr const char* kUnmeasuredFile = "unmeasured.json";

/// Reads results folders, folders that hold such or sweep tables at any depth, records
/// (run.json) and sweep tables (*.csv). What is broken is left out and named; an error only
/// if a path does not exist or nothing remains. With a search, there may be no rows.
Result<Inputs> read_inputs(const std::vector<std::filesystem::path>& paths);

}  // namespace raftperf::report
