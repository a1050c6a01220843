// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "plan/client_plan.h"

namespace raftperf::run {

/// Trying more connections than this process may open would take many seconds to fail.
Result<void> check_descriptor_limit(const ClientPlan& options,
                                    const drivers::DriverFactory& factory);

}  // namespace raftperf::run
