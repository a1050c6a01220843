// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "base/result.h"
#include "host/host.h"

namespace raftperf::cluster {

/// Name in the results of a job -> where it goes, if not to the other results.
using Places = std::map<std::string, std::filesystem::path>;

/// One measurement by the client's machine.
struct ClientRunOptions {
  std::string plan;               ///< For the standard input of `raftperf measure-plan`.
  std::chrono::seconds limit{0};  ///< Hard time limit for all of it.
  std::string owner;              ///< JobSpec::owner.
  std::filesystem::path results;  ///< Gets a folder for the record.
  Places places;
  std::string prelude{};               ///< Shell commands that the job starts with.
  Notice notice;                       ///< Also gets each line that the run says, as it comes.
  std::function<int()> interruptions;  ///< How often Ctrl-C was pressed so far.
};

struct ClientRunResult {
  int exit_status = 0;           ///< Of `raftperf measure-plan`.
  std::string error;             ///< Its last words, where nothing was measured.
  std::filesystem::path folder;  ///< Of the record, here; "" if nothing was measured.
};

/// Measures a plan on the client's machine apart from any ssh session and brings the record
/// home. A lost connection is taken up again; an interruption is passed on, and the run still ends
/// with a record. If we are killed the run goes on to its end, and `collect` finds its record.
Result<ClientRunResult> run_client(Host& client, const ClientRunOptions& options);

/// Brings home the records of runs that nobody waited for. Leaves alone what still runs.
Result<std::vector<std::filesystem::path>> collect(Host& client,
                                                   const std::filesystem::path& results,
                                                   const Notice& notice);

}  // namespace raftperf::cluster
