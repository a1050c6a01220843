// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "experiment/series/order.h"
#include "measure/outcome.h"

namespace raftperf::experiment {

/// The row of a run that has a record, with the columns of its request.
analysis::SweepRow row_of(const RunRequest& request, const run::SessionResult& result);

}  // namespace raftperf::experiment
