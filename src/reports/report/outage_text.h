// SPDX-License-Identifier: Apache-2.0
//
// How outages are worded, so that a bound never reads as a measurement.
#pragma once

#include <string>
#include <vector>

#include "record/run_record.h"

namespace raftperf::report {

inline constexpr const char* kTimeoutBound =
    "--timeout ended the outage; the cluster may have been able to serve earlier";

/// "1.25 s without service, starting at 2.00 s", or its bound. Empty if there was no outage.
std::string outage_text(const record::RunRecord& record);

/// What its faults cost the clients of a run: "an outage of 1.25 s", or else "no outage, a worst
/// latency of 3.8 s".
std::string fault_cost_text(const record::RunRecord& record);

/// Continues that with what an outage does not show: a higher median, or failures among successes.
std::string fault_phase_text(const record::RunRecord& record);

/// The shortest outage that the run could have shown.
double shortest_outage_s(const record::RunRecord& record);

/// A clause for each of the first few times that a node was silent or the load moved.
std::vector<std::string> node_event_parts(const record::RunRecord& record);

/// "none", or "< 2.00" where the run could not show an outage shorter than that.
std::string no_outage_text(double shortest_s);

}  // namespace raftperf::report
