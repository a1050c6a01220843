// SPDX-License-Identifier: Apache-2.0
//
// `--executable` and `--server-flags`.
#pragma once

#include "cluster/cluster.h"
#include "plan/option_values.h"

namespace raftperf::run {

/// Whether the option changes the command that starts a server, other than through a knob.
bool is_server_choice(const OptionSpec& spec);

/// Applies both options to a system definition whose servers are about to be started.
Result<void> choose_server(const Options& options, const std::filesystem::path& build,
                           cluster::SystemDescriptor& system);

/// Gives both options the values that a running cluster was started with, from the source
/// "cluster". An Error where the user has asked for others. `started` may be null.
Result<void> adopt_server(Options& options, const cluster::Json& started);

/// Notes in the system definition of a running cluster what its record and its logs need to know.
void describe_started_server(const cluster::Json& started, cluster::SystemDescriptor& system);

}  // namespace raftperf::run
