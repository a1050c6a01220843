// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <string>

#include "base/result.h"
#include "plan/trace_form.h"
#include "workload/recording.h"

namespace raftperf::run {

struct Arrivals {
  load::Recording due;
  /// How the file was understood: "200 arrivals in 1.99 s: offsets in ms, from column 'time_ms'".
  std::string reading;
};

/// The instants at which operations are due, from a list or a CSV table of times, gaps or rates
/// (docs/WORKLOADS.md), replayed `speed` times as fast. An error names the file and the line.
Result<Arrivals> read_arrivals(const std::filesystem::path& file, double speed = 1,
                               const TraceForm& form = {});

}  // namespace raftperf::run
