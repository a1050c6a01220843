// SPDX-License-Identifier: Apache-2.0
//
// How `mpirun` is started: where Open MPI listens, and how it logs in to the other machines.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/files.h"
#include "distributed/clients.h"

namespace raftperf::run {

struct Mpirun {
  std::vector<std::string> arguments;
  std::map<std::string, std::string> environment;
  FileDescriptor login_script;  ///< Must stay open until `mpirun` has ended.
};

/// Blocks on DNS.
Result<Mpirun> prepare_mpirun(const ClientHosts& hosts);

}  // namespace raftperf::run
