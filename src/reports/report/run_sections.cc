// SPDX-License-Identifier: Apache-2.0
//
// Single runs: their percentile curves and their seconds.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <set>

#include "base/escape.h"
#include "base/json_text.h"
#include "base/numbers.h"
#include "base/text_input.h"
#include "report/failure_counts.h"
#include "report/outage_text.h"
#include "report/run_details.h"
#include "report/run_series.h"
#include "report/sections.h"
#include "report/timeline_layers.h"

namespace raftperf::report {
namespace {

using analysis::SweepRow;
using record::Json;
using record::RunRecord;

// Timelines that stand open; the others are a click away.
constexpr std::size_t kTimelinesShown = 4;
constexpr std::size_t kCurvesMax = 8;
constexpr std::size_t kEventsMax = 200;

/// What tells a run from the system's others: "2,000/s, burst 10", "100 outstanding, fsync".
std::string load_text(const Subject& subject, const SweepRow& row) {
  std::string text = row.offered_per_s    ? offered_text(*row.offered_per_s)
                     : !row.rates.empty() ? row.rates
                     : row.outstanding    ? fmt::format("{} clients", *row.outstanding)
                                          : "closed loop";
  if (row.burst.value_or(1) > 1) {
    text += fmt::format(", burst {}", *row.burst);
  }
  if (subject.durability_mixed) {
    text += ", " + row.durability;
  }
  const std::string apart = subject.cluster_text(row);
  text += (apart.empty() ? "" : ", ") + apart;
  text += row.fault.empty() ? "" : ", " + schedule_text(row.fault);
  return is_single_run(subject.inputs) && !row.variant.empty() ? text + ", " + row.variant : text;
}

Json curve_json(const RunInput& run) {
  const auto curve = percentile_curve(run.folder / "run.hlog", response_tag(run.record));
  Json points = Json::array();
  if (curve) {
    for (const CurvePoint& point : *curve) {
      points.push_back({point.one_in, micros_json(point.ns)});
    }
  }
  return points;
}

/// What a reader should see of an event; empty: nothing. `node` is "node1".
std::string event_text(const record::EventRecord& event, const std::string& node) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 8> kWords{
      {{"leader_changed", " leads"},
       {"not_reachable", " not reachable"},
       {"reachable", " reachable"},
       {"node_exited", " exited"},
       {"fault_stop", " paused"},
       {"fault_continue", " resumed"},
       {"fault_kill", " killed"},
       {"transfer_leader", " asked to lead"}}};
  const auto found = std::find_if(kWords.begin(), kWords.end(),
                                  [&](const auto& words) { return words.first == event.code; });
  if (found != kWords.end()) {
    return node + std::string(found->second);
  }
  return event.code == "leader_lost" ? "no leader" : "";
}

Json events_json(const RunRecord& record) {
  Json events = Json::array();
  for (const record::EventRecord& event : record.cluster.events) {
    const std::string node = event.node ? fmt::format("node{}", *event.node) : "a node";
    const std::string text = event_text(event, node);
    const bool shown =
        event.at_s >= -record.window.warmup_s && event.at_s <= record.window.measure_s;
    if (shown && !text.empty() && !event.length_s &&
        (record.faults.empty() || event.code == "leader_changed" ||
         (event.code == "node_exited" && !event.planned))) {
      events.push_back({{"t", event.at_s}, {"text", text}});
    }
  }
  for (auto fault = record.faults.begin(); fault != record.faults.end(); ++fault) {
    Json mark{
        {"t", std::min(fault->at_s, record.window.measure_s)},
        {"text", fault->healing && fault->action != "added" ? "healed" : fault_label(*fault)}};
    // A transfer and a promotion do not last.
    if (!fault->healing && fault->action != "moved" && fault->action != "promoted") {
      const auto healed = std::find_if(fault, record.faults.end(), [&](const auto& later) {
        return later.healing && later.fault == fault->fault;
      });
      mark["until"] = healed == record.faults.end() ? record.window.measure_s : healed->at_s;
    }
    events.push_back(std::move(mark));
  }
  std::stable_sort(events.begin(), events.end(),
                   [](const Json& a, const Json& b) { return a["t"] < b["t"]; });
  if (events.size() > kEventsMax) {  // An even sample still shows when they were frequent.
    Json sample = Json::array();
    for (std::size_t i = 0; i < kEventsMax; ++i) {
      sample.push_back(events[i * events.size() / kEventsMax]);
    }
    return sample;
  }
  return events;
}

/// With the reasons where there are some: "INVALID (the load generator delayed p99)".
std::string judgement_text(const SweepRow& row) {
  const std::set<std::string> reasons = reasons_of(row);
  return reasons.empty() ? std::string(to_string(row.rig))
                         : fmt::format("{} ({})", row.rig, fmt::join(reasons, ", "));
}

/// Nothing for a measurement that is VALID.
Cell mark_of(const record::JudgementRecord<RigStatus>& rig) {
  return rig.status == RigStatus::kValid
             ? Cell("")
             : Cell(std::string(to_string(rig.status)),
                    rig.status == RigStatus::kInvalid ? Tone::kBad : Tone::kDoubt);
}

Figure timeline_figure(const Subject& subject, const RunInput& run, const SecondRows& seconds) {
  Json rows = Json::array();
  for (const SecondRow& row : seconds.rows) {
    rows.push_back({{"t", row.from_s},
                    {"end", row.to_s},
                    {"due", row.due_per_s},
                    {"ok", row.ok_per_s},
                    {"failed", row.failed_per_s},
                    {"p50", micros_json(row.p50_ns)},
                    {"p99", micros_json(row.p99_ns)},
                    {"max", micros_json(row.max_ns)},
                    {"lag", micros_json(row.lag_p99_ns)}});
  }
  const RunRecord& record = run.record;
  // A violation makes its run INVALID, which would read as if the violation did not count.
  const bool has_failed = run.row.is_alarming();
  std::string caption = has_failed ? ""
                                   : fmt::format("Measurement {}, load {}.",
                                                 judgement_text(run.row), record.load.status);
  if (record.cluster.leader_changes > 0) {
    caption += fmt::format(" The leader changed {}.",
                           record.cluster.leader_changes == 1
                               ? "once"
                               : fmt::format("{} times", record.cluster.leader_changes));
  }
  if (record.window.outage) {
    caption += fmt::format(" Outage: {}.", outage_text(record));
  }
  if (seconds.step_s > 1) {
    caption += fmt::format(" Each step is the worst of {} seconds.", seconds.step_s);
  }
  return {.title = has_failed && is_single_run(subject.inputs)
                       ? "Latency over time"
                       : fmt::format("{}, {}", record.system, load_text(subject, run.row)),
          .caption = std::string(strip_blanks(caption)),
          .kind = "timeline",
          .data = {{"colour", subject.colour_of(record.system)},
                   {"target", subject.target_json()},
                   {"invalid", record.rig.status == RigStatus::kInvalid},
                   {"step", seconds.step_s},
                   {"rows", rows},
                   {"events", events_json(record)}},
          .mark = has_failed ? Cell(run.row.is_violation() ? "VIOLATED" : "FAILED", Tone::kBad)
                             : mark_of(record.rig),
          .about = is_single_run(subject.inputs)
                       ? ""
                       : record.system + " " + load_text(subject, run.row)};
}

/// What a reader wants to see first: runs in which something happened, then one of each system.
std::vector<const RunInput*> by_interest(const std::vector<RunInput>& all) {
  std::map<std::string, int> before;
  std::vector<std::pair<int, const RunInput*>> runs;
  for (const RunInput& run : all) {
    const RunRecord& record = run.record;
    const bool eventful = run.row.fault.empty() ? record.cluster.leader_changes > 0 ||
                                                      record.rig.status == RigStatus::kInvalid
                                                : run.row.is_violation();
    const int uneventful_fault = !run.row.fault.empty() && !record.window.outage ? 1 : 0;
    runs.emplace_back(
        eventful ? -1 : 2 * before[record.system + run.row.fault]++ + uneventful_fault, &run);
  }
  std::stable_sort(runs.begin(), runs.end(),
                   [](const auto& a, const auto& b) { return a.first < b.first; });
  std::vector<const RunInput*> sorted;
  for (const auto& run : runs) {
    sorted.push_back(run.second);
  }
  return sorted;
}

/// The system's runs by what they carried: of repeats the one with the middle p50, and not
/// more than lines can be told apart. A run of an INVALID measurement has no curve to believe.
std::vector<const RunInput*> curve_runs(const Subject& subject, const std::string& system) {
  std::map<std::string, std::vector<const RunInput*>> repeats;
  for (const RunInput& run : subject.inputs.runs) {
    if (run.record.system == system && run.record.rig.status != RigStatus::kInvalid &&
        !run.row.is_only_for_drift()) {
      repeats[load_text(subject, run.row)].push_back(&run);
    }
  }
  std::vector<const RunInput*> runs;
  for (auto& [label, same] : repeats) {
    const auto p50 = [](const RunInput* run) {
      const RunRecord& record = run->record;
      return record.response.quantiles.front();
    };
    std::stable_sort(same.begin(), same.end(),
                     [&](const auto* a, const auto* b) { return p50(a) < p50(b); });
    runs.push_back(same[same.size() / 2]);
  }
  std::stable_sort(runs.begin(), runs.end(), [](const auto* a, const auto* b) {
    return a->record.window.achieved_per_s < b->record.window.achieved_per_s;
  });
  std::vector<const RunInput*> chosen;
  const std::size_t count = std::min(runs.size(), kCurvesMax);
  for (std::size_t i = 0; i < count; ++i) {
    chosen.push_back(runs[count == 1 ? 0 : i * (runs.size() - 1) / (count - 1)]);
  }
  return chosen;
}

}  // namespace

Section percentiles_section(const Subject& subject) {
  Section section{.title = "Latency distribution", .id = "percentiles"};
  Figures figures;
  for (const std::string& system : subject.systems) {
    Json series = Json::array();
    for (const RunInput* run : curve_runs(subject, system)) {
      if (Json points = curve_json(*run); !points.empty()) {
        series.push_back({{"label", load_text(subject, run->row)},
                          {"suspect", run->record.rig.status == RigStatus::kSuspect},
                          {"points", std::move(points)}});
      }
    }
    if (!series.empty()) {
      figures.push_back(
          {.title = fmt::format("{}: latency by percentile", system),
           .caption =
               "One line per load; a stronger colour means higher throughput. Dotted: SUSPECT.",
           .kind = "percentiles",
           .data = {{"colour", subject.colour_of(system)},
                    {"target", subject.target_json()},
                    {"series", series}},
           .about = system});
    }
  }
  if (!figures.empty()) {
    section.add(Paragraph("Each step to the right shows a tail that is ten times rarer."));
    section.add(std::move(figures));
  }
  return section;
}

namespace {

/// Nothing without a timeline.csv.
std::optional<Figure> timeline_of(const Subject& subject, const RunInput& run, double warmup_s) {
  // Nothing is due while the last answers are awaited.
  const auto seconds = read_second_rows(run.folder / "timeline.csv",
                                        {.from_s = -warmup_s, .to_s = run.record.window.measure_s});
  if (!seconds || seconds->rows.empty()) {
    return std::nullopt;
  }
  return timeline_figure(subject, run, *seconds);
}

void add_heat_map(const RunInput& run, Figure& timeline) {
  timeline.data["heat"] = heat_json(run);
  timeline.data["lanes"] = lanes_json(run.record);
}

/// Adds the timeline of each run that `wanted` accepts.
Section with_timelines(Section section, const Subject& subject, bool (*wanted)(const SweepRow&)) {
  Figures shown;
  Figures folded;
  for (const RunInput* run : by_interest(subject.inputs.runs)) {
    if (!wanted(run->row) || run->row.is_only_for_drift()) {
      continue;
    }
    auto figure = timeline_of(subject, *run, run->record.window.warmup_s);
    if (figure && shown.size() < kTimelinesShown) {
      add_heat_map(*run, *figure);
      shown.push_back(*std::move(figure));
    } else if (figure) {
      folded.push_back(*std::move(figure));
    }
  }
  if (shown.empty()) {
    return section;
  }
  section.add(Paragraph(
      "Latency by scheduled second; a stronger colour means more operations. Red triangles "
      "are stalls; faults and leader changes are purple."));
  for (Figure& figure : shown) {
    section.add(Figures{std::move(figure)});  // at full width, for the labels of its events
  }
  if (!folded.empty()) {
    const std::string title =
        fmt::format("{} more run{}", folded.size(), folded.size() == 1 ? "" : "s");
    section.add(std::move(folded), title);
  }
  return section;
}

}  // namespace

Section run_timeline_section(const Subject& subject) {
  Section section{.title = "Latency over time", .id = "seconds"};
  const RunInput& run = subject.inputs.runs.front();
  const record::WindowRecord& window = run.record.window;
  // The warm-up has no histograms, so only its end is shown.
  auto figure =
      timeline_of(subject, run, std::min(window.warmup_s, std::floor(window.measure_s / 8)));
  if (!figure) {
    section.add(Notes{{"No timeline: timeline.csv is not beside the record, or cannot be read."}});
    return section;
  }
  add_heat_map(run, *figure);
  figure->data["resources"] = resources_json(run);
  if (const auto leader = run.record.cluster.leader_at_start;
      leader && run.record.cluster.leader_changes == 0) {
    figure->data["leader"] = *leader;
  }
  if (run.record.stalls && run.record.stalls->count > 0) {
    figure->caption.insert(0, "A red triangle marks a stall at its length. ");
  }
  if (!figure->data["heat"].empty()) {
    figure->caption.insert(0, "A stronger colour means more operations with that latency. ");
  }
  section.add(Figures{*std::move(figure)});
  return section;
}

Section seconds_section(const Subject& subject) {
  return with_timelines({.title = "Latency over time", .id = "seconds"}, subject,
                        [](const SweepRow& row) { return row.fault.empty(); });
}

Section fault_timelines_section(const Subject& subject) {
  return with_timelines({.title = "Latency during faults", .id = "fault-timelines"}, subject,
                        [](const SweepRow& row) { return !row.fault.empty(); });
}

// What failed, and what the processors did.

namespace {

const SweepRow& row_of(const SweepRow& row) { return row; }
const SweepRow& row_of(const RunInput& run) { return run.row; }

Cell system_cell(const Subject& subject, const std::string& system) {
  Cell cell(system, Tone::kStrong);
  cell.colour = subject.colour_of(system);
  return cell;
}

/// Repeats of one load on one system, in the order of the first of each.
template <typename Run>
std::vector<std::vector<const Run*>> loads_of(const Subject& subject,
                                              const std::vector<Run>& runs) {
  std::vector<std::vector<const Run*>> loads;
  std::map<std::pair<std::string, std::string>, std::size_t> known;
  for (const Run& run : runs) {
    const SweepRow& row = row_of(run);
    const auto [found, is_new] =
        known.emplace(std::pair(row.system, load_text(subject, row)), loads.size());
    if (is_new) {
      loads.emplace_back();
    }
    loads[found->second].push_back(&run);
  }
  std::stable_sort(loads.begin(), loads.end(), [&](const auto& a, const auto& b) {
    const SweepRow& first = row_of(*a.front());
    const SweepRow& second = row_of(*b.front());
    return std::tie(first.system, first.offered_per_s) <
           std::tie(second.system, second.offered_per_s);
  });
  return loads;
}

}  // namespace

Section reads_section(const Subject& subject) {
  Table table{.columns = {{"type", Align::kText},
                          {"ops"},
                          {"failed, ops"},
                          {"p50, µs"},
                          {"p99, µs"},
                          {"misses, ops"}}};
  for (const auto& load : loads_of(subject, subject.inputs.rows)) {
    const SweepRow& row = *load[load.size() / 2];
    const auto add = [&](const char* what, std::optional<std::uint64_t> due,
                         std::optional<std::uint64_t> ok, std::optional<std::int64_t> p50,
                         std::optional<std::int64_t> p99, std::optional<std::uint64_t> misses) {
      if (due.value_or(0) > 0 && ok) {
        table.rows.push_back({what, count_text(*due), count_text(*due - std::min(*due, *ok)),
                              micros_brief_text(p50), micros_brief_text(p99),
                              misses ? count_text(*misses) : "-"});
      }
    };
    if (row.reads_scheduled) {
      table.rows.push_back(
          {Cell(wrapped(printable_text(row.system + ", " + load_text(subject, row)), 0))});
    }
    add("  reads", row.reads_scheduled, row.reads_ok, row.reads_p50_ns, row.reads_p99_ns,
        row.read_misses);
    add("  writes", row.writes_scheduled, row.writes_ok, row.writes_p50_ns, row.writes_p99_ns,
        std::nullopt);
  }
  Section section{.title = "Reads and writes", .id = "reads"};
  if (!table.rows.empty()) {
    section.add(Paragraph("One run per load is shown."));
    section.add(std::move(table));
  }
  return section;
}

Section errors_section(const Subject& subject) {
  Section section{.title = "Failed operations", .id = "errors"};
  Table table{.columns = {{"system", Align::kText},
                          {"load", Align::kText},
                          {"failed, ops"},
                          {"reasons", Align::kText}},
              .place = Table::Place::kPageOnly};
  std::map<std::string, const RunRecord*> records;
  for (const RunInput& run : subject.inputs.runs) {
    records[run.row.system + run.row.start_utc] = &run.record;
  }
  for (const auto& load : loads_of(subject, subject.inputs.rows)) {
    FailureCounts reasons;
    std::uint64_t due = 0;
    for (const SweepRow* row : load) {
      const auto record = records.find(row->system + row->start_utc);
      add_failures(*row, record == records.end() ? nullptr : record->second, reasons);
      due += row->scheduled.value_or(0);
    }
    std::uint64_t failed = 0;
    for (const auto& [why, count] : reasons) {
      failed += count;
    }
    if (failed > 0) {
      table.rows.push_back(
          {system_cell(subject, load.front()->system), load_text(subject, *load.front()),
           count_text(failed) + (due > 0 ? " of " + count_text(due) : ""), failures_text(reasons)});
    }
  }
  if (!table.rows.empty()) {
    section.add(std::move(table));
  }
  return section;
}

Section cpu_section(const Subject& subject) {
  Section section{.title = "CPU utilisation", .id = "cpu"};
  std::size_t nodes = 0;
  for (const RunInput& run : subject.inputs.runs) {
    nodes = std::max(nodes, run.record.cluster.server_cpu_share.size());
  }
  if (nodes == 0) {
    return section;
  }
  Table table{.columns = {{"system", Align::kText}, {"load", Align::kText}, {"client"}},
              .place = Table::Place::kPageOnly};
  for (std::size_t node = 0; node < nodes; ++node) {
    table.columns.push_back({fmt::format("node{}", node)});
  }
  double most = 0;
  const auto cell = [&most](std::optional<double> share, const std::string& colour) {
    Cell made(share ? fmt::format("{:.0f} %", 100 * *share) : "-");
    made.colour = share.value_or(0) > 0 ? colour : "";
    made.share = share.value_or(0);
    most = std::max(most, made.share);
    return made;
  };
  for (const auto& load : loads_of(subject, subject.inputs.runs)) {
    const RunRecord& record = load[load.size() / 2]->record;
    const std::string colour = subject.colour_of(record.system);
    std::vector<Cell> cells{system_cell(subject, record.system),
                            load_text(subject, load.front()->row),
                            cell(record.client.busy_share, "var(--rule)")};
    for (std::size_t node = 0; node < nodes; ++node) {
      const auto& shares = record.cluster.server_cpu_share;
      cells.push_back(cell(node < shares.size() ? shares[node] : std::nullopt, colour));
      if (record.cluster.leader_changes == 0 &&
          record.cluster.leader_at_start == static_cast<int>(node)) {
        cells.back().tone = Tone::kStrong;
      }
    }
    table.rows.push_back(std::move(cells));
  }
  for (auto& row : table.rows) {
    for (Cell& each : row) {
      each.share /= std::max(most, 0.01);
    }
  }
  section.add(
      Paragraph("Percent of one core during the measurement; the leader is bold. One run per load "
                "is shown."));
  section.add(std::move(table));
  return section;
}

}  // namespace raftperf::report
