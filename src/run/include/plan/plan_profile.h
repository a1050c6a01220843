// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "config/system_descriptor.h"
#include "plan/option_values.h"

namespace raftperf::run {

/// Whether the options name a cluster that raftperf does not start.
bool runs_already(const Options& options, const cluster::SystemDescriptor& system);

/// False for puts that only `[profiles.NAME.started]` offers, if the cluster runs already and so
/// speaks the system's own protocol.
bool is_available(const Options& options, const cluster::SystemDescriptor& system,
                  const cluster::SystemDescriptor::Profile& profile);

/// The profile of a run. Without `--profile` it is the command's default if that can serve the
/// workload, and otherwise the first of `kv` and `native` that can. If none can, the default stays,
/// and the plan says what it lacks.
std::string choose_profile(const Options& options, const cluster::SystemDescriptor& system);

}  // namespace raftperf::run
