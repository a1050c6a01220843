// SPDX-License-Identifier: Apache-2.0
//
// The values of --workload: each stands for defaults of other options.
#pragma once

#include <optional>
#include <string>

#include "plan/option_values.h"

namespace raftperf::run {

/// The NAME of `--workload NAME:ARGUMENT`.
[[nodiscard]] std::string workload_name(const Options& options);
/// The ARGUMENT of `--workload NAME:ARGUMENT`, if there is one.
[[nodiscard]] std::optional<std::string> workload_argument(const Options& options);

/// The size of `--workload check-perf:SIZE`; empty for any other workload.
[[nodiscard]] std::string check_perf_size(const Options& options);

/// Validates --workload and sets the defaults that it stands for. Before the load is planned.
Result<void> plan_preset(Options& options);

}  // namespace raftperf::run
