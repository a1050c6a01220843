// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include "record/sweep_row.h"

namespace raftperf::report {

/// What was measured, each build once: "libraft 0.15.0; openraft 0.10.2 (commit 1a2b3c4)". Empty
/// if no row has a version.
std::string versions_text(const std::vector<analysis::SweepRow>& rows);

}  // namespace raftperf::report
