// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "metrics/judgement.h"
#include "record/run_record.h"

namespace raftperf::diagnose {

/// A knob that bounds the bytes which a sender may have in flight.
struct FlowWindow {
  std::string knob;
  std::uint64_t bytes = 0;
};

/// What shows why every operation is slow. Absent is unknown.
struct SteadyEvidence {
  std::vector<std::optional<double>> sync_shares{};  ///< Each node's ThreadEvidence::sync_share.
  std::optional<load::Duration> round_trip{};        ///< From the client to the leader.
  std::optional<FlowWindow> window{};
};

/// What kept a cluster from doing more, or more quickly: its stalls, a saturated resource, a slow
/// disk, a round trip or a queue. Looks at the client and the leader; where no node led all the
/// time, at the node with the busiest thread. Nothing without evidence, or where what happened to
/// the cluster explains more than any load. It says something about a load that was not carried, or
/// not fast enough. The record gives its stalls, its costs and its network.
std::optional<record::BottleneckRecord> find_bottleneck(const load::Summary& summary,
                                                        const load::Surroundings& surroundings,
                                                        const record::RunRecord& record,
                                                        const SteadyEvidence& evidence);

}  // namespace raftperf::diagnose
