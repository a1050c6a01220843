// SPDX-License-Identifier: Apache-2.0
//
// Several client processes that offer one load together, on this machine or on others. `mpirun`
// starts them; each executes its share of the plan, and this process adds up what they tell.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "engine/run.h"
#include "metrics/judgement.h"

namespace raftperf::run {

/// Where the clients run.
struct ClientHosts {
  std::vector<std::string> machines;  ///< Host names that ssh reaches; none: this machine.
  std::uint32_t count = 1;            ///< Processes, in turn on the machines.
  std::filesystem::path program;      ///< raftperf, at the same place on every machine.

  /// "a,b,c" or a number of processes on this machine.
  static Result<ClientHosts> parse(const std::string& text);
};

/// Whether this raftperf was built with Open MPI.
bool can_have_clients(const std::filesystem::path& program);

/// How one client did.
struct ClientReport {
  std::string machine;
  load::Duration start_error{0};  ///< It began no further from the common start than this.
  load::RigStatus status = load::RigStatus::kValid;
  std::vector<std::string> reasons;  ///< In words.
};

/// What several clients did together.
struct ClientsResult {
  RunResult run;
  std::vector<ClientReport> clients;
  /// Why the run ended early: a client that died, by name. What all had told until then counts.
  std::string lost;
};

/// `execute` by several clients: each second is that of all of them, and so is what is returned.
/// An error names the client that could not begin.
Result<ClientsResult> execute_on(const ClientHosts& hosts, const RunPlan& plan,
                                 const std::string& protocol, const Signals& signals,
                                 const ObserverCallbacks& callbacks);

/// The whole life of one client process, as `mpirun` starts it: `raftperf client`. Its exit status.
int client_main(const std::filesystem::path& program);

}  // namespace raftperf::run
