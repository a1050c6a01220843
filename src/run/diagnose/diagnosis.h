// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "diagnose/bottleneck.h"
#include "metrics/judgement.h"
#include "observe/thread_watch.h"
#include "record/run_record.h"

namespace raftperf::diagnose {

/// What a record keeps, however long its run.
inline constexpr std::size_t kListedStallsMax = 500;
inline constexpr std::size_t kLogEventsMax = 500;

/// Evidence that is not in the record.
struct Observations {
  load::TimePoint window_start{};
  std::vector<observe::NodeSample> samples{};  ///< In order.
  std::vector<record::EventRecord> log_events{};
  std::optional<load::Duration> round_trip{};  ///< From the client to the leader.
  std::optional<FlowWindow> window{};
};

/// Fills the record's `stalls` and `bottleneck`, and adds the log events that matter most to its
/// events. REQUIRES: the rest of the record is complete.
void explain(const load::Summary& summary, const load::Surroundings& surroundings,
             const Observations& observations, record::RunRecord& record);

}  // namespace raftperf::diagnose
