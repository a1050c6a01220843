// SPDX-License-Identifier: Apache-2.0
#include "fault/trigger_watch.h"

namespace raftperf::fault {

Result<void> check_trigger(Trigger trigger, const Controls& controls) {
  if (trigger == Trigger::kNewLeader && controls.monitor == nullptr) {
    return Error::unsupported("@new-leader: the nodes do not report their leader");
  }
  if (trigger == Trigger::kSnapshot) {
    const auto known =
        SnapshotWatch(controls.snapshots, {0}, SnapshotWatch::Process::kStays).installed();
    return known ? Result<void>() : known.failure().prefixed("@snapshot: ");
  }
  return {};
}

TriggerWatch::TriggerWatch(Trigger trigger, const Controls& controls,
                           std::chrono::steady_clock::time_point since)
    : trigger_(trigger), controls_(controls), since_(since) {
  for (int node = 0; trigger == Trigger::kSnapshot && node < std::ssize(controls.clients); ++node) {
    snapshots_.emplace_back(controls.snapshots, std::vector{node}, SnapshotWatch::Process::kStays);
  }
}

std::optional<int> TriggerWatch::look() const {
  for (std::size_t node = 0; node < snapshots_.size(); ++node) {
    if (const auto count = snapshots_[node].installed(); count && *count > 0) {
      return static_cast<int>(node);
    }
  }
  for (const cluster::Event& event : controls_.log.events()) {
    // A term also changes when the same node is elected again.
    const bool is_election = event.code == cluster::EventCode::kLeaderChanged ||
                             event.code == cluster::EventCode::kTermChanged;
    if (event.time >= since_ &&
        ((trigger_ == Trigger::kNewLeader && is_election) ||
         (trigger_ == Trigger::kRestart && event.code == cluster::EventCode::kNodeStarted))) {
      return event.node;
    }
  }
  return std::nullopt;
}

}  // namespace raftperf::fault
