// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>

#include "plan/plan.h"

namespace raftperf::run {

/// The number of requests in flight above which the nodes that the plan starts reply busy.
std::optional<std::uint64_t> admission_limit(const Plan& plan);

/// Raises the default limit to the clients of a closed loop, which bounds its own queue.
void admit_all_clients(Plan& plan);

}  // namespace raftperf::run
