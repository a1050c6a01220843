// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

#include "metrics/summary.h"

namespace raftperf::cli {

/// Calls `see` for each reason for which an operation can fail, also where it did not happen yet:
/// outcome ("dropped", "rejected" or "unknown"), reason, number of operations.
void each_failure(
    const load::Books& books, const load::Counts& counts,
    const std::function<void(std::string_view, std::string_view, std::uint64_t)>& see);

}  // namespace raftperf::cli
