// SPDX-License-Identifier: Apache-2.0
//
// Which stored results a command may go on from. An old result never stands in for a new one.
#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "experiment/sweep/sweep_run.h"

namespace raftperf::experiment {

/// An error if a directory with these rows has results of the plan whose server or load may have
/// changed without a change of their checksums. Call it before anything is measured.
Result<void> check_reusable(const std::filesystem::path& folder, const SweepSchedule& plan,
                            const std::vector<analysis::SweepRow>& rows);

/// What of the plan a directory with these rows already holds. An error if they are of another
/// configuration. `warn` is told of each record that cannot be read.
Result<sweep::Progress> progress_in(const std::filesystem::path& folder, const SweepSchedule& plan,
                                    std::vector<analysis::SweepRow> rows,
                                    const std::function<void(const std::string&)>& warn);

/// The newest of `wanted`, `wanted-2`, ... that has only the plan's systems and configuration,
/// unless the same command came to its end there. The error says why the plan needs a new
/// directory, and is empty if there is no earlier one. Changes nothing.
Result<std::filesystem::path> find_resumable(const std::filesystem::path& wanted,
                                             const SweepSchedule& plan);

}  // namespace raftperf::experiment
