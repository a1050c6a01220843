// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "measure/session_context.h"

namespace raftperf::run {

/// Opens as many connections to `node` as the run needs, and returns the in-flight limit to use. If
/// the server keeps fewer, that is lower than planned, unless the user chose it: then the error
/// names the server's limit and the option.
Result<std::uint32_t> fit_connections(const SessionContext& context, std::uint32_t node);

}  // namespace raftperf::run
