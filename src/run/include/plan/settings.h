// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "cluster/cluster.h"
#include "plan/option_values.h"

namespace raftperf::run {

using Settings = std::map<std::string, std::string>;

/// The value of `--set`: "a=1,b=2s:1s+3s:1s" -> settings. Values are kept as typed.
Result<Settings> parse_settings(std::string_view text);
/// The same text again.
std::string to_text(const Settings& settings);

/// Plans of earlier releases may join the items of a list with `;`. Rewrites these to `+` if `set`
/// comes from a file.
void migrate_stored_lists(Options& options, const cluster::SystemDescriptor& system);

/// What `--set` gives, plus the fleet defaults if the cluster is about to start on a fleet.
Result<Settings> chosen_settings(const Options& options, const cluster::SystemDescriptor& system);

/// The servers' settings that `start` was given, checked before anything is started, as is its
/// durability class.
Result<Settings> start_settings(const Options& options, const cluster::SystemDescriptor& system);

/// Takes nodes, durability and the servers' settings from the cluster that runs; `--set` keeps
/// those of the driver. An Error where the options ask for other nodes than those.
Result<void> measure_started(Options& options, const cluster::SystemDescriptor& system,
                             const cluster::RunningNodes& started);

}  // namespace raftperf::run
