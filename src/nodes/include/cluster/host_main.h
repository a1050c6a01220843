// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>

namespace raftperf::cluster {

/// `raftperf host VERB` does what `ask` (host/host.h) describes for a raftperf elsewhere, with a
/// request in JSON on standard input and the answer, or {error}, on standard output. It has other
/// verbs for its own processes: keep, connect, network, machine. `program` is how this program is
/// started; it lies in the folder bin of the folder that has everything.
int host_main(int argc, char** argv, const std::filesystem::path& program);

}  // namespace raftperf::cluster
