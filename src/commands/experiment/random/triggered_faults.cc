// SPDX-License-Identifier: Apache-2.0
#include "experiment/random/triggered_faults.h"

#include <algorithm>

#include "base/collections.h"

namespace raftperf::experiment {
namespace {

std::vector<fault::Trigger> likely_events(const Episode& episode, std::int64_t timeout,
                                          bool has_snapshots) {
  std::vector<fault::Trigger> events;
  for (const DrawnFault& fault : episode.faults) {
    const fault::Kind& kind = *fault.type->kind;
    const bool restarts = kind.halts && kind.needs.durable_log;
    if (kind.needs.leader_transfer ||
        (fault.type->target == fault::Target::kLeader && (kind.halts || kind.needs.packet_filter) &&
         (restarts || fault.length > timeout))) {
      events.push_back(fault::Trigger::kNewLeader);
    }
    if (restarts) {
      events.push_back(fault::Trigger::kRestart);
    }
    if (has_snapshots && fault.type->target == fault::Target::kFollower && kind.halts) {
      events.push_back(fault::Trigger::kSnapshot);
    }
  }
  return events;
}

}  // namespace

void add_triggered_faults(const FaultTypes& possible, const RoundConfig& config, RandomRound& round,
                          SeededRandom& random) {
  const std::int64_t timeout = config.election_timeout.count();
  const bool has_snapshots =
      config.sees_snapshots && contains(round.variations, kFrequentSnapshots);
  for (Episode& episode : round.episodes) {
    const std::vector<fault::Trigger> events = likely_events(episode, timeout, has_snapshots);
    if (events.empty() || round.faults().size() >= fault::kFaultsMax || !random.one_in(3)) {
      continue;
    }
    const fault::Trigger trigger = random.one_of(events);
    FaultTypes fitting = possible;
    std::erase_if(fitting, [trigger](FaultType type) {
      const fault::Kind& kind = *type->kind;
      return type->target != (trigger == fault::Trigger::kNewLeader ? fault::Target::kLeader
                                                                    : fault::Target::kFollower) ||
             !(kind.halts || kind.needs.packet_filter) || kind.awaits_sync || kind.needs.program;
    });
    if (!fitting.empty()) {
      const std::int64_t delay = random.one_in(2) ? 0 : random.of_any_size(1, timeout);
      const DrawnFault drawn = draw_argument(random.one_of(fitting), config, round.nodes, random);
      episode.faults.push_back(drawn.timed(delay, random.of_any_size(timeout / 4, 3 * timeout)));
      episode.faults.back().trigger = trigger;
    }
  }
}

}  // namespace raftperf::experiment
