// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>

#include "measure/session.h"
#include "plan/place.h"

namespace raftperf::run {

/// The plan for a fleet's client, without how its nodes are started. It can contain credentials.
std::string encode_plan(const ClientPlan& plan);

/// Reads what this build's `encode_plan` wrote, and adapts it to the programs and cores of this
/// machine.
Result<Plan> decode_plan(std::string_view bytes, const Place& place);

/// How the process that measures such a plan reports that nothing was measured.
int exit_status_of(SessionFailure failure);
SessionFailure failure_of(int exit_status);

}  // namespace raftperf::run
