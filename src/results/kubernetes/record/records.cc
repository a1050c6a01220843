// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/record/records.h"

#include "base/json_fields.h"

namespace raftperf::record {

void list(const Fields& fields, WatchViolationRecord& violation) {
  fields("kind", violation.kind);
  fields("count", violation.count);
  fields("example", violation.example);
}

void list(const Fields& fields, WatchStallRecord& stall) {
  fields("at_s", stall.at_s);
  fields("length_s", stall.length_s);
  fields("during", stall.during);
}

void list(const Fields& fields, WatchRecord& watch) {
  fields("watchers", watch.watchers);
  fields("from", watch.from);
  fields("events", watch.events);
  fields("matched", watch.matched);
  fields("undelivered", watch.undelivered);
  fields("compacted", watch.compacted);
  fields("reconnects", watch.reconnects);
  fields("cpu_s", watch.cpu_s);
  fields.later("unchecked", watch.unchecked);
  fields("stalls", watch.stalls);
  fields("violations", watch.violations);
}

void list(const Fields& fields, LeaseRecord& leases) {
  fields("granted", leases.granted);
  fields("keys_expired", leases.keys_expired);
  fields("keys_overdue", leases.keys_overdue);
  fields("late_p50_ns", leases.late_p50_ns);
  fields("late_p99_ns", leases.late_p99_ns);
  fields("late_max_ns", leases.late_max_ns);
}

void list(const Fields& fields, KubernetesRecord& model) {
  fields("nodes", model.nodes);
  fields("per_node_per_s", model.per_node_per_s);
  fields("assumptions", model.assumptions);
}

}  // namespace raftperf::record
