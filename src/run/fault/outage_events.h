// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <span>
#include <vector>

#include "cluster/monitor.h"
#include "metrics/summary.h"
#include "record/run_record.h"

namespace raftperf::fault {

/// The events `silent` and `load_moved` of the window, in time order, each with a clause as its
/// detail. `start` is that of the run; what follows the first of `faults` counts as planned.
std::vector<record::EventRecord> outage_events(const load::Summary& summary,
                                               std::chrono::steady_clock::time_point start,
                                               std::span<const cluster::Silence> silences,
                                               std::span<const record::FaultRecord> faults);

}  // namespace raftperf::fault
