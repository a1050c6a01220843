// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "host/usage.h"
#include "observe/node_meter.h"
#include "record/run_record.h"

namespace raftperf::observe {

/// All that was read of one node in a window.
struct NodeEvidence {
  bool supervised = false;
  std::optional<cluster::NodeUsage> usage_at_start{};
  std::optional<cluster::NodeUsage> usage_at_end{};
  NodeReadings readings{};
  std::string not_scraped{};  ///< Why the node was not scraped, as a clause; empty if it was.
  std::uint16_t client_port = 0;
  /// The highest resident size among the seconds of the window.
  std::optional<std::uint64_t> resident_peak_bytes{};
};

/// Adds to `cost` what it lacks beyond `record::derive_cost`, and a reason for each metric that
/// stays unknown. The supervisor's counters come before those that the server publishes.
void complete_cost(const NodeEvidence& evidence, const record::WindowRecord& window,
                   record::NodeCostRecord& cost);

}  // namespace raftperf::observe
