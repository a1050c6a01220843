// SPDX-License-Identifier: Apache-2.0
//
// Checks a store's keys on each replica where the load did not give each write its own key: those
// of a history, or those of a sample that is written after a load without faults.
#pragma once

#include <vector>

#include "measure/footprint.h"
#include "measure/session_state.h"

namespace raftperf::run {

/// Compares the nodes' lists of keys and their values, as far as the system definition allows and
/// the `earlier` checks leave a need. `overwritten` is what `overwrite_key` returned before a
/// history. Adds any violation to the record. Blocks.
std::vector<record::CheckRecord> check_keys(SessionState& state, const Footprint& footprint,
                                            const std::vector<record::CheckRecord>& earlier,
                                            std::optional<std::uint64_t> overwritten);

}  // namespace raftperf::run
