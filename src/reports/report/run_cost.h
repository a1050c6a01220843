// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>

#include "record/run_record.h"
#include "report/document.h"

namespace raftperf::report {

/// The lines of a run's summary on its nodes: each one's cost per operation, why a metric is
/// unknown, notable memory growth, compactions and defragmentations, and latency by member.
Blocks run_cost_text(const record::RunRecord& record, std::optional<double> client_cpu_us);

/// The notable memory growth in a run with faults, which can be a fault's main cost.
Blocks memory_during_faults(const record::RunRecord& record);

}  // namespace raftperf::report
