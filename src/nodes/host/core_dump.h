// SPDX-License-Identifier: Apache-2.0
//
// The core dump and the stack trace of a supervised node. No setting of the machine is changed.
#pragma once

#include <filesystem>
#include <string>

#include "base/result.h"
#include "host/process.h"

namespace raftperf::cluster {

/// Lets the children of this process dump a core of bounded size, if the kernel would put it into
/// their working directory. The Error says why they cannot.
Result<void> allow_cores();

/// Gives the first core in a node's working directory a fixed name, and removes later ones. Returns
/// its path, which is empty if there is none.
std::filesystem::path collect_core(const std::filesystem::path& directory);

/// The stacks of all threads, by gdb. They have no arguments, which could be secrets.
Result<std::string> stacks_in_core(const std::filesystem::path& core);

/// Sends SIGQUIT, at which Go and a JVM print their stacks to the log and other programs dump a
/// core, and waits for that. Only a JVM lives on.
void provoke_stacks(const Process& process, const std::filesystem::path& log);

}  // namespace raftperf::cluster
