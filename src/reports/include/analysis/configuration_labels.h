// SPDX-License-Identifier: Apache-2.0
//
// Names for configurations that say only what tells them apart.
#pragma once

#include <string>
#include <vector>

#include "record/conditions.h"

namespace raftperf::analysis {

/// A label for each configuration of one system, with the conditions that differ from any of the
/// others: "burst 10, fsync"; empty if none does. A condition that is known for only one of two
/// configurations counts where nothing else tells them apart.
std::vector<std::string> all_apart(const std::vector<Conditions>& all);

}  // namespace raftperf::analysis
