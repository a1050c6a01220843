// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <string>

#include "record/run_record.h"

namespace raftperf::record {

/// The machine and the build that a run took place on. What cannot be read is null.
Json capture_environment();

/// The commit from which this program was built, with "-dirty" if it had local changes.
std::string build_commit();

/// "2026-12-01T14:36:57.123Z"
std::string utc_text(std::chrono::system_clock::time_point time);

}  // namespace raftperf::record
