// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <span>
#include <vector>

#include "fault/impact.h"

namespace raftperf::fault {

/// A `stayed_down` for each node that kept running on a failing disk while the cluster gave no
/// service, although a majority of its `nodes` was healthy. `steps` are in the order of time.
std::vector<record::FailureRecord> find_held_down(const Service& service,
                                                  std::span<const record::FaultRecord> steps,
                                                  int nodes);

}  // namespace raftperf::fault
