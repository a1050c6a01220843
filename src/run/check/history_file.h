// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>

#include "base/result.h"
#include "load/history.h"

namespace raftperf::run {

/// Writes history.bin (docs/RECORD_FORMAT.md). Times are later shown relative to `origin`.
Result<void> write_history(const std::filesystem::path& path, const load::History& history,
                           load::TimePoint origin);

}  // namespace raftperf::run
