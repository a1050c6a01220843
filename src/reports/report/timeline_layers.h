// SPDX-License-Identifier: Apache-2.0
//
// What a run's timeline shows beside its percentiles, as chart data of bounded size. Times are
// seconds since the start of the window. A layer whose source is missing is an empty array.
#pragma once

#include "report/inputs.h"

namespace raftperf::report {

/// The tag of the run's response latencies in its run.hlog.
std::string_view response_tag(const record::RunRecord& record);

/// The cells of the latency heat map that hold an operation: [from, to, low us, high us, count].
record::Json heat_json(const RunInput& run);

/// A lane for the stalls of each cause, and one for each kind of maintenance or lasting event:
/// {label, stall, marks: [{t, end, count, longest (us), text}]}. Marks too close to be told apart
/// are joined.
record::Json lanes_json(const record::RunRecord& record);

/// A panel for each resource in nodes.csv: {title, unit, lines: [{node, points: [[t, value]]}]}.
/// Where seconds are joined, a point has the highest value.
record::Json resources_json(const RunInput& run);

/// "garbage collection" for garbage_collection.
std::string cause_text(std::string code);

}  // namespace raftperf::report
