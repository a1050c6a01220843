// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <string_view>
#include <vector>

#include "analysis/run_verdict.h"
#include "base/escape.h"
#include "base/json_text.h"
#include "base/numbers.h"
#include "base/table.h"
#include "kubernetes/report/run_blocks.h"
#include "report/answer.h"
#include "report/failure_counts.h"
#include "report/failure_section.h"
#include "report/fault_digest.h"
#include "report/function_costs.h"
#include "report/group_lines.h"
#include "report/outage_text.h"
#include "report/printed.h"
#include "report/run_conclusion.h"
#include "report/run_cost.h"
#include "report/run_details.h"
#include "report/sections.h"
#include "report/stall_text.h"
#include "report/terminal.h"
#include "report/wait_text.h"
#include "report/wrapping.h"

namespace raftperf::report {
namespace {

using analysis::SweepRow;
using record::FindingRecord;
using record::JudgementRecord;
using record::LatencyRecord;
using record::RunRecord;

Blocks findings(const std::vector<FindingRecord>& found) {
  Blocks text;
  for (const FindingRecord& finding : found) {
    text += field("", {fmt::format("{}: {}", load::words_of(finding.code),
                                   finding_text(finding.measured, finding.limit, finding.unit))});
  }
  return text;
}

template <typename Status>
Blocks judgement(std::string_view name, const JudgementRecord<Status>& judged) {
  return field(name, {std::string(judged.status == Status::kNone ? "not judged"
                                                                 : to_string(judged.status))}) +
         findings(judged.reasons);
}

Blocks notes(const JudgementRecord<RigStatus>& judged) {
  return judged.notes.empty()
             ? Blocks()
             : field("notes", {"too small to change the verdict:"}) + findings(judged.notes);
}

Blocks rates(const RunRecord& record) {
  const record::WindowRecord& window = record.window;
  std::vector<std::string> parts;
  if (record.mode == "open") {
    parts.push_back(window.offered_per_s
                        ? fmt::format("{} of {} offered", rate_text(window.achieved_per_s),
                                      offered_text(*window.offered_per_s))
                        : fmt::format("{} on average, {} offered", rate_text(window.achieved_per_s),
                                      changing_load_text(record)));
    if (record.option("burst") != "1") {
      parts.push_back("burst " + record.option("burst"));
    }
    const std::string arrival = record.option("arrival");
    parts.push_back(arrival == "uniform" || arrival == "poisson" ? arrival + " arrivals"
                                                                 : "arrivals from " + arrival);
  } else {
    parts.push_back(fmt::format("{} by {} clients", rate_text(window.achieved_per_s),
                                record.option("threads")));
  }
  parts.push_back(fmt::format("{} s measured after {} s{}", number_text(window.measure_s),
                              number_text(window.warmup_s),
                              window.interrupted ? ", interrupted" : ""));
  if (window.turns) {
    parts.push_back(fmt::format("in {} turns", *window.turns));
  }
  return field("rate", parts);
}

Blocks auto_warmup(const RunRecord& record) {
  if (!record.auto_warmup) {
    return {};
  }
  const record::AutoWarmupRecord& warmup = *record.auto_warmup;
  std::vector parts{fmt::format("automatic, {:.1f} s, {}", warmup.length_s,
                                warmup.status == "settled"
                                    ? "settled"
                                    : "never settled: the results may not show a steady state")};
  if (!warmup.unmet.empty()) {
    parts.push_back("not steady: " + listed(warmup.unmet));
  }
  return field("warm-up", parts);
}

Blocks books(const RunRecord& record) {
  const load::Books& books = record.books;
  return field("scheduled",
               {fmt::format("{} = sent {} + dropped {}", count_text(books.scheduled),
                            count_text(books.sent), count_text(books.dropped_total()))}) +
         field("sent", {fmt::format("{} = ok {} + rejected {} + unknown {}", count_text(books.sent),
                                    count_text(books.ok), count_text(books.rejected),
                                    count_text(books.unknown_total()))});
}

Blocks counts(const RunRecord& record) {
  std::vector<std::string> parts{
      fmt::format("Little's ratio {}",
                  record.little_ratio ? fmt::format("{:.3f}", *record.little_ratio) : "-")};
  if (record.in_flight_mean) {
    parts.push_back(fmt::format("{} in flight", number_text(*record.in_flight_mean)));
  }
  const auto add = [&](std::string_view name, std::uint64_t count) {
    if (count > 0) {
      parts.push_back(fmt::format("{} {}", name, count_text(count)));
    }
  };
  add("mismatches", record.counts.mismatches);
  add("redirects", record.counts.redirects);
  add("late replies", record.late_replies);
  add("protocol errors", record.client.protocol_errors);
  add("warm-up drops", record.warmup_books.dropped_total());
  return field("counters", parts);
}

/// Each value with a mark or a blank behind it, so that their digits stand under each other.
template <typename TextOf>
void add_latencies(std::string_view label, const LatencyRecord& latency, const TextOf& text_of,
                   Table& table) {
  if (latency.count == 0) {
    return;
  }
  std::vector<Cell> row{std::string(label)};
  for (std::size_t i = 0; i < load::kQuantiles.size(); ++i) {
    const bool thin = std::find(latency.thin.begin(), latency.thin.end(),
                                load::kQuantiles[i].field) != latency.thin.end();
    row.emplace_back(text_of(latency.quantiles[i]) + (thin ? "*" : " "));
  }
  row.emplace_back(text_of(latency.max));
  table.rows.push_back(std::move(row));
}

Table latency_table(const char* unit) {
  Table table{.columns = {{unit, Align::kText, kIndent - 2}}};
  for (const load::Quantile& quantile : load::kQuantiles) {
    table.columns.push_back({std::string(quantile.name) + " ", Align::kNumber, 7});
  }
  table.columns.push_back({"max", Align::kNumber, 7});
  return table;
}

constexpr const char* kThinNote = "* fewer than ten samples beyond it";

bool has_thin_mark(const Table& table) { return to_text(table).find('*') != std::string::npos; }

bool is_model(const RunRecord& record) { return record.workload && record.workload->kubernetes; }

/// What the clients of the cluster saw. Of a model's many kinds, those without a limit are details.
Blocks responses(const RunRecord& record, const analysis::Target& target) {
  if (record.response.count == 0) {
    return {};
  }
  Table table = latency_table("ms");
  add_latencies("response", record.response, millis_text, table);
  if (record.reads && record.writes && record.writes->books.scheduled > 0) {
    add_latencies("- reads", record.reads->response, millis_text, table);
    add_latencies("- writes", record.writes->response, millis_text, table);
  }
  Table unlimited = latency_table("ms");
  for (const record::VerbRecord& each : record.verbs) {
    const std::size_t part = record::part_named(each.verb);
    const bool has_limit = part < record::kParts.size() && target.p99_of_max_ns.at(part);
    add_latencies("- " + printable_text(each.verb), each.part.response, millis_text,
                  has_limit || !is_model(record) ? table : unlimited);
  }
  add_latencies("watch lag", record.watch_lag, millis_text, table);
  if (record.books.ok != record.books.scheduled) {
    std::vector<Cell> row{"failed=inf"};
    for (const auto& value : record.if_lost_were_infinite) {
      row.emplace_back(value ? millis_text(value) + " " : "inf ");
    }
    row.emplace_back("inf");
    table.rows.push_back(std::move(row));
  }
  Blocks text = table_block(table);
  if (has_thin_mark(table)) {
    text += field("", {kThinNote});
  }
  if (record.mode != "open") {
    text += field("", {"closed loop: pauses are under-represented"});
  }
  return text + details(table_block(unlimited));
}

/// Of the slowest follower. With a fault, the table of catch-up times says more.
Blocks follower_lag(const RunRecord& record) {
  if (record.cluster.follower_lag.empty()) {
    return {};
  }
  const auto lag =
      std::ranges::max(record.cluster.follower_lag, {}, &record::FollowerLagRecord::mean_us);
  const auto time = [](double us) { return latency_text(std::llround(us / 1000) * 1'000'000); };
  std::string text = fmt::format("trail the leader by {}{} on average",
                                 lag.mean_us < lag.resolution_us ? "less than " : "",
                                 time(std::max(lag.mean_us, lag.resolution_us)));
  // Only a lag that spans two samples is certain to be more than the delay of a status reply.
  if (constexpr double kCertainUs = 80'000;
      lag.longest_us > std::max(kCertainUs, 2 * lag.mean_us)) {
    text += ", at times over " + time(lag.longest_us);
  }
  return details_unless(record.faults.empty() || record.fault_is_condition,
                        field("followers", {text}));
}

Blocks deciding_settings(const RunRecord& record) {
  Blocks text;
  for (const std::string& setting : record.cluster.deciding_settings) {
    text += field("setting", {printable_text(setting)});
  }
  return text;
}

/// What came of each part of a load that changes.
Blocks steps(const RunRecord& record, const analysis::Target& target) {
  if (record.steps.empty()) {
    return {};
  }
  const Table table = steps_table(record, target);
  return table_block(table) + (has_thin_mark(table) ? field("", {kThinNote}) : Blocks());
}

/// How the load generator did.
Blocks generator(const RunRecord& record) {
  const auto in = [&record](const char* unit, const auto& text_of) {
    Table table = latency_table(unit);
    add_latencies("service", record.service, text_of, table);
    add_latencies("lag", record.lag, text_of, table);
    add_latencies("held", record.held, text_of, table);
    add_latencies("read delay", record.read_delay, text_of, table);
    add_latencies("loop gap", record.turn_gap, text_of, table);
    return table;
  };
  const Table table = in("us", micros_text);
  return table_block(to_text(table).find('\n') <= kColumns ? table : in("ms", millis_text));
}

/// "1 % of 150,000"
std::string failed_text(const load::Books& books) {
  return fmt::format("{} of {}",
                     books.ok == books.scheduled ? "none" : percent_text(failed_share(books)),
                     count_text(books.scheduled));
}

/// "1 % of 150,000: 1,000 not sent, no leader; 8 no answer in time"
Blocks failures(const RunRecord& record, const SweepRow& row) {
  FailureCounts counts;
  add_failures(row, &record, counts);
  std::vector<std::string> parts{failed_text(record.books) +
                                 (counts.empty() ? "" : ": " + failures_text(counts))};
  Blocks text = field("failed", std::exchange(parts, {}));
  if (record.reads && record.writes && record.writes->books.scheduled > 0) {
    parts.push_back("reads: " + failed_text(record.reads->books));
    parts.push_back("writes: " + failed_text(record.writes->books));
  }
  for (const record::VerbRecord& each : record.verbs) {
    parts.push_back(printable_text(each.verb) + ": " + failed_text(each.part.books));
  }
  return parts.empty() ? text : text + details_unless(!counts.empty(), field("", parts));
}

Blocks outage(const RunRecord& record) {
  const std::vector<std::string> nodes = node_event_parts(record);
  return fields("outage", {outage_text(record)}) +
         (nodes.empty() ? Blocks()
                        : details_unless(!has_many_faults(record), field("nodes", nodes)));
}

/// Why it was no more, or no quicker. A person asks that only of a run that missed something.
Blocks bottleneck(const RunRecord& record, const SweepRow& row, const analysis::Target& target) {
  const bool is_missed = record.load.status == LoadStatus::kOverloaded ||
                         !analysis::tail_of(row).beyond(target).empty() ||
                         !analysis::judge_run(record, target).missed.empty();
  // A periodic stall would miss the target at another rate. Only its cause says what to change.
  const bool has_period = record.stalls && record.stalls->period_s &&
                          !record.stalls->causes.empty() &&
                          record.stalls->causes.front().cause != record::cause::kUnexplained;
  return details_unless(is_missed, record.bottleneck && !is_limited_by_stalls(record)
                                       ? field("bottleneck", {record.bottleneck->detail})
                                       : Blocks()) +
         details_unless(is_missed || has_period, stall_lines(record));
}

/// That has the time of a change of the members; its event says only when it was noticed.
bool is_in_fault_table(const RunRecord& record, const record::EventRecord& event) {
  return std::ranges::any_of(record.faults, [&event](const record::FaultRecord& step) {
    return event.code == "member_" + step.action &&
           std::ranges::count(step.nodes, event.node.value_or(-1)) > 0;
  });
}

/// What the cluster's events say about every number above.
Blocks events(const RunRecord& record) {
  Blocks text;
  for (const record::EventRecord& event : record.cluster.events) {
    if (event.code == "refuses_all" || event.code == "refused") {
      text += field(
          "refused",
          {fmt::format("{} from {:.2f} s on{}: \"{}\"",
                       event.code == "refused" ? "at times, last" : "everything", event.at_s,
                       event.node ? fmt::format(", by node{}", *event.node) : "", event.detail)});
    } else if (event.code == "also_here") {
      text += field("disturbed", {"also running here: " + event.detail});
    } else if (event.code == "database_growth") {
      text += field("storage", {event.detail});
    } else if (event.code == "left_behind") {
      text += field("left behind", {event.detail});
    } else if (event.code == "members") {
      text += field("members", {event.detail});
    } else if (event.code.starts_with("member_") && event.node &&
               !is_in_fault_table(record, event)) {
      text += field("members", {fmt::format("node{} was {} by {:.1f} s: {}", *event.node,
                                            printable_text(event.code.substr(7)), event.at_s,
                                            printable_text(event.detail))});
    }
  }
  return text;
}

Blocks cluster(const RunRecord& record) {
  const auto term_text = [](const std::optional<std::uint64_t>& term) {
    return term.value_or(0) > 0 ? std::to_string(term.value_or(0)) : "unknown";
  };
  const std::string nodes =
      fmt::format("{} node{}, {}", record.cluster.nodes.size(),
                  record.cluster.nodes.size() == 1 ? "" : "s", record.cluster.placement);
  std::vector<std::string> parts;
  if (record.cluster.leader_at_start) {
    parts.push_back(fmt::format("leader node{}, term {}", *record.cluster.leader_at_start,
                                term_text(record.cluster.term_at_start)));
    if (record.cluster.leader_at_end != record.cluster.leader_at_start ||
        record.cluster.term_at_end != record.cluster.term_at_start) {
      parts.push_back(record.cluster.leader_at_end
                          ? fmt::format("at the end node{}, term {}", *record.cluster.leader_at_end,
                                        term_text(record.cluster.term_at_end))
                          : "at the end none");
    }
  } else if (!record.cluster.nodes.empty()) {
    parts.emplace_back("leader unknown");
  }
  return field("cluster", {nodes, "durability " + record.durability}) +
         details_unless(parts.size() > 1 || !record.cluster.leader_at_start,
                        parts.empty() ? Blocks() : field("", parts)) +
         details(fields("version", {printable_text(record.cluster.version)}));
}

Blocks workload(const RunRecord& record) {
  std::vector<std::string> parts = workload_parts(record);
  parts.insert(parts.end(),
               {fmt::format("profile {}", record.profile),
                record.request_bytes   ? fmt::format("{} B per request", *record.request_bytes)
                : record.verbs.empty() ? "request size unknown"
                                       : "requests of several sizes",
                fmt::format("driver {}", record.driver)});
  return field("workload", parts);
}

/// The user may not have named the profile or the read mode, and both decide the result.
bool shows_workload(const RunRecord& record) {
  return record.profile == "kv" || (record.workload && !record.workload->read_mode.empty());
}

Blocks sync_time(const RunRecord& record) {
  if (!record.sync_time) {
    return {};
  }
  const record::SyncTimeRecord& sync = *record.sync_time;
  const auto text = [](double us) { return latency_text(std::llround(1e3 * us)); };
  std::vector parts{text(sync.requested_us) + " requested",
                    sync.measured_us ? fmt::format("{} measured in {} syncs",
                                                   text(*sync.measured_us), count_text(sync.syncs))
                                     : "no sync was seen"};
  if (sync.concurrency) {
    parts.push_back(fmt::format("at most {} at once", *sync.concurrency));
  }
  return field("sync time", parts);
}

Blocks network(const RunRecord& record) {
  return record.network ? field("round trip", network_parts(record)) : Blocks();
}

Blocks history(const RunRecord& record) {
  const auto& check = record.linearizability;
  if (!check) {
    return {};
  }
  Blocks text = field("history", {history_text(*check)});
  for (const std::string& operation : check->witness) {
    text += field("", {printable_text(operation)});
  }
  return check->visualization.empty()
             ? text
             : text + field("", {"see " + check->visualization + " in the results directory"});
}

Blocks client(const RunRecord& record) {
  const record::ClientRecord& client = record.client;
  std::vector<std::string> parts{fmt::format("{} worker{}, {} busy", client.workers,
                                             client.workers == 1 ? "" : "s",
                                             percent_text(client.busy_share))};
  constexpr double kShownFrom = 0.01;
  if (client.cpu_wait_share >= kShownFrom) {
    parts.push_back(percent_text(*client.cpu_wait_share) + " waiting for a core");
  }
  if (client.overslept_share >= kShownFrom) {
    parts.push_back(percent_text(*client.overslept_share) + " oversleeping");
  }
  parts.push_back(fmt::format("{:.2f} us CPU per operation", client.cpu_us_per_operation));
  if (client.connections_asked > 0) {
    parts.push_back(
        fmt::format("connections {}/{}", client.connections_at_end, client.connections_asked));
  }
  if (client.frames_per_send) {
    parts.push_back(fmt::format("{:.1f} frames per send", *client.frames_per_send));
  }
  parts.push_back("pace " + client.pace);
  if (!client.answers_dated_by.empty() && client.answers_dated_by != "kernel") {
    parts.push_back("receive timestamps: " + client.answers_dated_by);
  }
  if (record.environment && record.environment->contains("client_runtime")) {
    for (const auto& [name, value] : record.environment->at("client_runtime").items()) {
      parts.push_back(fmt::format("{} {}", name, json_text(value, -1)));
    }
  }
  Blocks text = field("client", parts);
  for (const record::ClientMachineRecord& machine : client.machines) {
    text += field("", {fmt::format("{}: {}{}{}, began within {:.0f} us of the others", machine.name,
                                   machine.rig, machine.reasons.empty() ? "" : ": ",
                                   fmt::join(machine.reasons, ", "), machine.start_error_us)});
  }
  return text;
}

Blocks floor(const RunRecord& record) {
  if (!record.floor.service_p50_ns || !record.floor.rate_max_per_s) {
    return {};
  }
  return field("baseline", {fmt::format("{} us service, {} against a no-op server",
                                        micros_text(record.floor.service_p50_ns),
                                        rate_text(*record.floor.rate_max_per_s))});
}

Blocks safety(const RunRecord& record) {
  return field("safety", {fmt::format("{}: {}", record.safety.status, record.safety.detail)});
}

}  // namespace

double failed_share(const load::Books& books) {
  const auto due = static_cast<double>(books.scheduled);
  return due > 0 ? 1 - static_cast<double>(books.ok) / due : 0;
}

std::vector<Section> run_topics(const RunRecord& record, const analysis::Target& target) {
  const SweepRow row = analysis::sweep_row(record);
  const bool is_in_headline = record.rig.status == RigStatus::kSuspect &&
                              record.rig.reasons.size() == 1 &&
                              record.safety.status != SafetyStatus::kViolated;
  std::vector<Section> topics{
      {"Faults", "fault-events",
       (has_many_faults(record) ? fault_digest(record) : Blocks()) +
           details_unless(!has_many_faults(record), table_block(fault_table(record))) +
           details(fields("schedule", {schedule_text(record.option("fault"))}))},
      {"Groups", "groups", group_lines(record)},
      {"Load steps", "steps", steps(record, target)},
      {"Latency in ms", "result",
       responses(record, target) + wait_lines(record) + follower_lag(record) +
           object_blocks(record)},
      {"Throughput", "throughput",
       rates(record) + auto_warmup(record) + failures(record, row) +
           details_unless(record.counts.misses > 0, fields("misses", {misses_text(record)})) +
           details_unless(record.load.status == LoadStatus::kOverloaded,
                          judgement("load", record.load)) +
           outage(record) + events(record)},
      {"Stalls", "stalls",
       details_unless(!has_many_faults(record), bottleneck(record, row, target))},
      {"Cost", "node-cost",
       sizing_blocks(row) + memory_during_faults(record) +
           details_unless(!is_model(record), run_cost_text(record, row.client_cpu_us)) +
           flamegraph_lines(record)},
      {"Set-up", "workload",
       cluster(record) + deciding_settings(record) + network(record) + sync_time(record) +
           details_unless(shows_workload(record), workload(record) + model_blocks(record))},
      {"Safety", "safety", safety(record) + history(record) + evidence_lines(record)},
      {"Measurement", "measured",
       details_unless(record.rig.status != RigStatus::kValid && !is_in_headline,
                      judgement("measurement", record.rig)) +
           details(notes(record.rig) + generator(record) + books(record) + counts(record) +
                       client(record) + floor(record),
                   "Load generator")}};
  std::erase_if(topics, [](const Section& topic) { return topic.blocks.empty(); });
  return topics;
}

std::string run_summary(const RunRecord& record, const analysis::Target& target, Detail detail,
                        conclude::Statements of_command) {
  Section all;
  for (Section& topic : run_topics(record, target)) {
    all.blocks += std::move(topic.blocks);
  }
  return printed(concluding(run_conclusion(record, target, std::move(of_command)), {all}),
                 Format::kText, detail);
}

}  // namespace raftperf::report
