// SPDX-License-Identifier: Apache-2.0
#include "events/event_log.h"

#include <utility>

#include "base/enum_name.h"

namespace raftperf::cluster {

std::string_view to_string(EventCode code) noexcept {
  return enum_name(
      code, {"node_started",     "node_exited",      "leader_changed",    "leader_lost",
             "term_changed",     "not_reachable",    "reachable",         "fault_stop",
             "fault_continue",   "fault_kill",       "transfer_leader",   "note",
             "fault_injected",   "fault_healed",     "fault_terminate",   "member_removed",
             "member_added",     "member_promoted",  "fault_met",         "healing_abandoned",
             "rejoin_abandoned", "change_abandoned", "service_abandoned", "write_torn",
             "sync_retried",     "member_demoted",   "members_differ"});
}

std::string_view to_string(FaultNature nature) noexcept {
  return enum_name(nature, {"condition", "failed_syncs", "full_disk", "unknown", "instant"});
}

std::string_view to_string(EventOrigin origin) noexcept {
  return origin == EventOrigin::kPlanned ? "planned" : "unplanned";
}

void EventLog::record(EventCode code, std::optional<int> node, std::string detail,
                      std::optional<EventOrigin> origin, NodeExit exit) {
  record({.time = {}, .node = node, .code = code, .detail = std::move(detail), .exit = exit},
         origin);
}

void EventLog::record(Event event, std::optional<EventOrigin> origin) {
  const std::scoped_lock lock(mutex_);
  event.time = std::chrono::steady_clock::now();
  event.origin =
      origin.value_or(planned_scopes_ > 0 ? EventOrigin::kPlanned : EventOrigin::kUnplanned);
  events_.push_back(std::move(event));
}

std::vector<Event> EventLog::events() const {
  const std::scoped_lock lock(mutex_);
  return events_;
}

EventLog::PlannedScope::PlannedScope(EventLog& log) : log_(log) {
  const std::scoped_lock lock(log_.mutex_);
  ++log_.planned_scopes_;
}

EventLog::PlannedScope::~PlannedScope() {
  const std::scoped_lock lock(log_.mutex_);
  --log_.planned_scopes_;
}

}  // namespace raftperf::cluster
