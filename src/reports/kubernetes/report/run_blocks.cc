// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/report/run_blocks.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/escape.h"
#include "base/numbers.h"
#include "kubernetes/report/kubernetes_text.h"
#include "kubernetes/report/sizing_text.h"
#include "kubernetes/report/watch_text.h"

namespace raftperf::report {
namespace {

Blocks field_if_any(std::string_view label, std::vector<std::string> parts) {
  return parts.empty() ? Blocks() : field(label, std::move(parts));
}

std::string times_text(std::uint64_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count == 0 ? "no" : count_text(count), noun,
                     count == 1 || count == 0 ? "" : "s");
}

std::vector<std::string> lease_parts(const record::LeaseRecord& leases) {
  std::vector<std::string> parts{count_text(leases.granted) + " granted",
                                 times_text(leases.keys_expired, "key") + " expired"};
  if (leases.keys_overdue > 0) {
    parts.push_back(times_text(leases.keys_overdue, "key") + " overdue at the end");
  }
  if (leases.late_max_ns) {
    parts.push_back(fmt::format("late by {}p50 {}, p99 {}, max {}",
                                leases.keys_overdue > 0 ? "at least " : "",
                                latency_text(leases.late_p50_ns), latency_text(leases.late_p99_ns),
                                latency_text(leases.late_max_ns)));
  }
  return parts;
}

/// Counts the events that raftperf caused, not those that the nodes' metrics show.
std::uint64_t count_own(const record::RunRecord& record, std::string_view code) {
  return static_cast<std::uint64_t>(std::ranges::count_if(
      record.cluster.events,
      [code](const record::EventRecord& event) { return event.code == code && !event.node; }));
}

Blocks failed_compactions(const record::RunRecord& record) {
  const auto& events = record.cluster.events;
  const auto first =
      std::ranges::find(events, record::kCompactionFailed, &record::EventRecord::code);
  return first == events.end()
             ? Blocks()
             : field("compaction", {fmt::format("{} failed, the first at {:.1f} s: {}",
                                                count_own(record, record::kCompactionFailed),
                                                first->at_s, printable_text(first->detail))});
}

}  // namespace

Blocks object_blocks(const record::RunRecord& record) {
  // A model has both in every run; otherwise the user has asked for them.
  const bool is_asked = !record.workload || !record.workload->kubernetes;
  const auto& watch = record.watch;
  const auto& leases = record.leases;
  return (watch ? details_unless(is_asked || watch->reconnects + watch->compacted > 0,
                                 field("watches", watch_parts(*watch)))
                : Blocks()) +
         (leases ? details_unless(is_asked || leases->keys_overdue > 0,
                                  field("leases", lease_parts(*leases)))
                 : Blocks()) +
         failed_compactions(record);
}

Blocks sizing_blocks(const analysis::SweepRow& row) {
  return (row.kubernetes_nodes ? field_if_any("per member", member_parts(row)) : Blocks()) +
         field_if_any("database", database_parts(row)) + field_if_any("disk p99", disk_parts(row));
}

Blocks model_blocks(const record::RunRecord& record) {
  if (!record.workload || !record.workload->kubernetes) {
    return {};
  }
  const record::KubernetesRecord& model = *record.workload->kubernetes;
  const auto lists = std::ranges::find(record.verbs, "list", &record::VerbRecord::verb);
  return field("model", {model_line(model.assumptions, model.per_node_per_s)}) +
         field("", {fmt::format(
                       "this run had {} and {}",
                       times_text(lists == record.verbs.end() ? 0 : lists->part.books.ok, "list"),
                       times_text(count_own(record, record::cause::kCompaction), "compaction"))});
}

}  // namespace raftperf::report
