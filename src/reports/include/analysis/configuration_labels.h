// SPDX-License-Identifier: Apache-2.0
//
// Names for set-ups that say only what tells them apart.
#pragma once

#include <string>
#include <vector>

#include "record/conditions.h"

namespace raftperf::analysis {

/// For each set-up of one system, the conditions that differ from any of the others: "burst 10,
/// fsync"; empty if none does. What is known of only one of two counts where nothing else tells
/// them apart.
std::vector<std::string> all_apart(const std::vector<Conditions>& all);

}  // namespace raftperf::analysis
