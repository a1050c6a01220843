// SPDX-License-Identifier: Apache-2.0
//
// The first thing that every command and the page say: how much load each system carries within
// the target.

#include "report/answer.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <span>

#include "base/escape.h"
#include "base/numbers.h"
#include "kubernetes/report/kubernetes_text.h"
#include "report/capacity_text.h"
#include "report/cost_table.h"
#include "report/printed.h"
#include "report/ranking.h"
#include "report/sections.h"
#include "report/set_up.h"

namespace raftperf::report {
namespace {

using analysis::Answer;
using analysis::SystemAnswer;
using Limit = SystemAnswer::Limit;

/// REQUIRES: the machine was the limit.
analysis::Bound machine_bound(const SystemAnswer& system) {
  return system.capacity ? system.capacity->bound : analysis::Bound::kBaseline;
}

const char* machine_cause(const SystemAnswer& system) {
  switch (machine_bound(system)) {
    case analysis::Bound::kClient:
      return "the load generator fell behind";
    case analysis::Bound::kInterference:
      return "other programs or virtual machines took CPU time; measure again on an idle machine";
    case analysis::Bound::kInFlight:
      return "the in-flight limit was reached";
    default:
      return "the no-op baseline misses the target too";
  }
}

bool is_searched(const Answer& answer) {
  return std::ranges::any_of(answer.systems,
                             [](const SystemAnswer& each) { return each.capacity.has_value(); });
}

/// As after `bench --quick`.
bool is_throughput_only(const Answer& answer) {
  return is_searched(answer) && std::ranges::all_of(answer.systems, [](const SystemAnswer& each) {
           return !each.capacity || each.capacity->is_throughput_only();
         });
}

bool is_known(const SystemAnswer& system) {
  return system.rate_per_s || system.limit == Limit::kSystem;
}

Cell carried_cell(const SystemAnswer& system) {
  if (!is_known(system)) {
    return {system.limit == Limit::kMachine ? "cannot tell" : "-", Tone::kQuiet};
  }
  if (!headline_rate(system)) {
    return {"< " + load_text(system, system.missed_per_s.value_or(0), Rounding::kUp),
            Tone::kStrong};
  }
  if (system.capacity && system.capacity->lacks_hold) {
    return {"not confirmed", Tone::kDoubt};
  }
  return {(system.limit == Limit::kSystem ? "" : "≥ ") + load_text(system, *headline_rate(system)),
          Tone::kStrong};
}

/// Of the figure that is the system's result.
const std::string& doubt_of(const SystemAnswer& system) {
  return system.capacity && system.capacity->is_throughput_only() ? system.throughput_doubt
                                                                  : system.doubt;
}

Cell belief_cell(const SystemAnswer& system) {
  if (doubt_of(system).empty()) {
    return {"yes", Tone::kGood};
  }
  if (system.doubt == "not judged") {
    return {"not judged", Tone::kQuiet};
  }
  return system.limit == Limit::kNotMeasured ? Cell("no", Tone::kBad)
                                             : Cell("SUSPECT", Tone::kDoubt);
}

std::string cost_text(const std::optional<double>& micros) {
  return micros ? fmt::format("{:.{}f}", *micros, *micros < 9.95 ? 1 : 0) : "-";
}

/// Sweep tables of other load generators have no CPU time.
bool has_cpu(const Answer& answer) {
  return std::any_of(answer.systems.begin(), answer.systems.end(), [](const SystemAnswer& system) {
    return system.at.leader_cpu_us || system.at.follower_cpu_us || system.at.client_cpu_us;
  });
}

/// About as much: two digits.
std::string about_text(double per_s) {
  const double unit = std::pow(10.0, std::max(0.0, std::floor(std::log10(per_s)) - 1));
  return offered_text(std::round(per_s / unit) * unit);
}

/// Why a system's answer is no higher rate, and whether it can be believed; empty: nothing to say.
std::string system_note(const SystemAnswer& system) {
  if (system.capacity && system.capacity->is_throughput_only()) {
    return doubt_of(system).empty() ? "" : system.label + ": " + doubt_of(system);
  }
  std::string text;
  if (system.limit == Limit::kSystem && !system.missed.empty()) {
    text = fmt::format("at {} {}{}{}", load_text(system, *system.missed_per_s, Rounding::kUp),
                       failure_text(system.missed.front()), system.bottleneck.empty() ? "" : "; ",
                       system.bottleneck);
  } else if (system.limit == Limit::kMachine) {
    text = fmt::format("at {} {}, and {}", load_text(system, *system.missed_per_s, Rounding::kUp),
                       failure_text(system.missed.front()), machine_cause(system));
  } else if (system.limit == Limit::kRange) {
    text = "no higher rate was measured";
  }
  if (!system.missed_below_per_s.empty()) {
    std::vector<std::string> rates;
    for (const double rate : system.missed_below_per_s) {
      rates.push_back(load_text(system, rate));
    }
    text += fmt::format("; {} missed the target although higher rates met it", listed(rates));
  }
  for (const std::string& remark : capacity_remarks(system)) {
    text += (text.empty() ? "" : "; ") + remark;
  }
  if (system.changed) {
    text += text.empty() ? "" : "; ";
    text += "p50 changed during a run at the sustained rate, so a longer run may differ";
  }
  if (!system.doubt.empty() && system.doubt != "not judged") {
    text += (text.empty() ? "" : "; ") + system.doubt;
  }
  return text.empty() ? "" : system.label + ": " + text;
}

/// Values that differ between systems: "libraft 40 B, openraft 193 B".
template <typename TextOf>
std::string each_text(const Answer& answer, const TextOf& text_of) {
  std::string text;
  for (const SystemAnswer& system : answer.systems) {
    if (const std::string value = text_of(system); !value.empty()) {
      text += fmt::format("{}{} {}", text.empty() ? "" : ", ", system.label, value);
    }
  }
  return text;
}

std::string payload_text(const SystemAnswer& system) {
  return system.payload_bytes   ? fmt::format("{} B", *system.payload_bytes)
         : system.request_bytes ? fmt::format("its own, {} B", *system.request_bytes)
                                : "";
}

/// What all systems have in common, or how they differ.
std::string alike_note(const Answer& answer, const char* what, std::string_view promise,
                       std::string (*text_of)(const SystemAnswer&)) {
  const bool differs =
      std::find(answer.unlike.begin(), answer.unlike.end(), what) != answer.unlike.end();
  const std::string text = differs ? each_text(answer, text_of) : text_of(answer.systems.front());
  return text.empty() || text == "default" || text == "none"
             ? ""
             : fmt::format("{}{}: {}", differs ? "NOT THE SAME " : "", promise, text);
}

/// What a machine that is too busy for the target can still tell.
std::string core_note(const Answer& answer) {
  const bool any =
      std::any_of(answer.systems.begin(), answer.systems.end(),
                  [](const SystemAnswer& system) { return system.limit == Limit::kMachine; });
  const std::string cores = each_text(answer, [](const SystemAnswer& system) {
    return system.core_per_s ? about_text(*system.core_per_s) : std::string();
  });
  return any && !cores.empty() ? "Estimated limit of one leader core, from its CPU time: " + cores
                               : "";
}

template <typename T>
void append(std::vector<T>& to, const std::vector<T>& more) {
  to.insert(to.end(), more.begin(), more.end());
}

std::vector<Column> point_columns(bool cpu) {
  std::vector<Column> columns{{"p50 ms"}, {"p99 ms"}};
  if (cpu) {
    append(columns, {{"leader us"}, {"follower us"}, {"client us"}});
  }
  return columns;
}

std::vector<Cell> point_cells(const analysis::Point& point, bool cpu) {
  std::vector<Cell> cells{millis_text(point.p50_ns), millis_text(point.p99_ns)};
  if (cpu) {
    append(cells, {cost_text(point.leader_cpu_us), cost_text(point.follower_cpu_us),
                   cost_text(point.client_cpu_us)});
  }
  return cells;
}

/// A row for each system; after a search, latency and cost follow in a table of their own.
std::vector<Table> answer_tables(const Answer& answer) {
  const bool cpu = has_cpu(answer);
  const bool searched = is_searched(answer);
  const bool is_quick = is_throughput_only(answer);
  Table table{.columns = {{"system", Align::kText}, {searched ? "throughput" : "sustains"}}};
  using Columns = std::vector<Column>;
  append(table.columns, is_quick   ? Columns{{"its range, /s"}, {"limit", Align::kText}}
                        : searched ? Columns{{"sustains"},
                                             {edge_title(answer.systems.front().per_node_per_s)},
                                             {"stalled"},
                                             {"limit", Align::kText}}
                                   : point_columns(cpu));
  table.columns.push_back({"valid", Align::kText});
  Table common{.columns = {{"at " + offered_text(answer.common_per_s.value_or(0)), Align::kText}}};
  append(common.columns, point_columns(cpu));
  for (const std::size_t i : order_by(analysis::Question::kThroughput, answer)) {
    const SystemAnswer& system = answer.systems[i];
    std::vector<Cell> row{{system.label, Tone::kStrong}};
    if (searched) {
      row.push_back(throughput_cell(system));
    }
    if (!is_quick) {
      row.push_back(carried_cell(system));
    }
    append(row, is_quick   ? throughput_cells(system)
                : searched ? capacity_cells(system)
                           : point_cells(system.at, cpu));
    row.push_back(belief_cell(system));
    table.rows.push_back(std::move(row));
    if (system.common) {
      common.rows.push_back({Cell(system.label, Tone::kStrong)});
      append(common.rows.back(), point_cells(*system.common, cpu));
    }
  }
  std::vector tables{table};
  if (auto pairs = pair_table(answer)) {
    tables.push_back(*std::move(pairs));
  }
  if (auto others = other_targets_table(answer)) {
    tables.push_back(*std::move(others));
  }
  if (!common.rows.empty()) {
    tables.push_back(common);
  }
  if (auto costs = common_cost_table(answer)) {
    tables.push_back(*std::move(costs));
  }
  if (auto set_up = set_up_table(answer)) {
    tables.push_back(*std::move(set_up));
  }
  return tables;
}

std::string version_note(const Answer& answer) {
  const auto& versions = answer.measurement_versions;
  if (versions.size() > 1) {
    return fmt::format("NOT THE SAME measurement version ({}): the figures are not comparable",
                       fmt::join(versions, ", "));
  }
  return versions.empty() || versions.contains(record::kMeasurementVersion)
             ? ""
             : fmt::format("measurement version {}: not comparable with the current version {}",
                           *versions.begin(), record::kMeasurementVersion);
}

/// Explains a p99 at the common rate that seems to contradict a confirmed rate.
std::string common_rate_note(const Answer& answer) {
  std::vector<std::string> labels;
  for (const SystemAnswer& system : answer.systems) {
    if (system.common && system.capacity && system.capacity->held &&
        system.capacity->held->rate_per_s >= answer.common_per_s && answer.target.p99_max_ns &&
        system.common->p99_ns > answer.target.p99_max_ns) {
      labels.push_back(system.label);
    }
  }
  return labels.empty() ? ""
                        : fmt::format(
                              "p99 of {} at {} exceeds the target, but is from a few short "
                              "trials, in which single pauses can set it; a confirmed rate "
                              "is from many trials",
                              listed(labels), offered_text(answer.common_per_s.value_or(0)));
}

/// What ends each answer, and what makes them unlike; a line each.
std::vector<std::string> answer_notes(const Answer& answer) {
  std::vector<std::string> notes;
  const auto add = [&notes](std::string note) {
    if (!note.empty()) {
      notes.push_back(std::move(note));
    }
  };
  if (answer.systems.empty()) {
    return notes;
  }
  notes = ranking_notes(answer);
  // Else they are in the headline.
  if (std::ranges::any_of(answer.systems, is_known) || is_throughput_only(answer)) {
    append(notes, capacity_caveats(answer));
  }
  add(std::ranges::any_of(answer.systems, [](const auto& each) { return !each.curve.empty(); })
          ? "Ranges and intervals describe this machine during this measurement."
          : "");
  append(notes, model_notes(answer));
  add(common_rate_note(answer));
  add(version_note(answer));
  add(alike_note(answer, "payload", "payload", payload_text));
  add(alike_note(answer, "durability", "durability",
                 [](const SystemAnswer& system) { return system.conditions.durability; }));
  add(alike_note(answer, "workload", "workload",
                 [](const SystemAnswer& system) { return workload_of(system.conditions); }));
  add(alike_note(answer, "rtt", "emulated round trip",
                 [](const SystemAnswer& system) { return rtt_of(system.conditions); }));
  if (std::find(answer.unlike.begin(), answer.unlike.end(), "machine") != answer.unlike.end()) {
    add("NOT THE SAME machine: " + each_text(answer, [](const SystemAnswer& system) {
          return "(" + system.conditions.machine + ")";
        }));
  }
  for (const SystemAnswer& system : answer.systems) {
    add(system_note(system));
  }
  append(notes, limitation_notes(answer));
  add(is_throughput_only(answer) ? "" : core_note(answer));
  add(has_cpu(answer) && (!is_searched(answer) || answer.common_per_s)
          ? "leader, follower, client: CPU time per operation"
          : "");
  return notes;
}

/// Names only the first of many systems.
std::string rate_sentence(const Answer& answer, const std::vector<const SystemAnswer*>& known) {
  if (known.front()->per_node_per_s) {
    std::string sentences;
    for (const SystemAnswer* system : known) {
      sentences += system->per_node_per_s ? node_sentences(*system) + " " : "";
    }
    return fmt::format("{}The target is {}.", sentences, target_text(answer.target));
  }
  constexpr std::size_t kListedMax = 3;
  const SystemAnswer& first = *known.front();
  std::vector<std::string> parts{first.label + " sustains " + carried_text(first)};
  if (known.size() > kListedMax && !mixes_no_log(answer)) {
    parts.front() += fmt::format(", the highest of {} figures", known.size());
  } else {
    for (const SystemAnswer* system : std::span(known).subspan(1)) {
      parts.push_back(system->label + " " + carried_text(*system));
    }
  }
  std::string text = listed(parts);
  if (first.capacity && first.capacity->rough) {
    text = text.ends_with(')') ? text.substr(0, text.size() - 1) + "; a rough result)"
                               : text + " (a rough result)";
  }
  return fmt::format("With {} {}.", target_text(answer.target), text);
}

/// The options that name the cluster, and those for which `bench` and `search` have other defaults.
std::string search_options(const analysis::Conditions& conditions) {
  if (conditions.system == "sim") {
    return "";  // It has no cluster, and refuses these options.
  }
  const bool is_default = conditions.profile.empty() || conditions.profile == "native";
  std::string options = is_default ? "" : " --profile " + conditions.profile;
  if (!conditions.cluster.empty()) {
    std::string list = conditions.cluster;
    std::ranges::replace(list, ' ', ',');
    return options + " --nodes " + list;
  }
  for (const char* durability : {record::kNoLog, "memory", "page-cache", "fsync"}) {
    options += conditions.durability == durability ? " --durability " + conditions.durability : "";
  }
  return options;
}

}  // namespace

std::string carried_text(const SystemAnswer& system) {
  const auto rate = headline_rate(system);
  const bool lacks_hold = system.capacity && system.capacity->lacks_hold;
  if (!rate) {
    return "less than " + offered_text(system.missed_per_s.value_or(0)) +
           (lacks_hold ? " (not confirmed)" : "");
  }
  if (lacks_hold) {
    return fmt::format("about {}{} (not confirmed)", offered_text(*rate),
                       system.limit == Limit::kSystem ? "" : " or more");
  }
  if (system.capacity && !system.capacity->held && system.limit == Limit::kSystem) {
    return fmt::format("{} ({})", offered_text(*system.rate_per_s),
                       range_text(*system.capacity->within_target));
  }
  return offered_text(*rate) + (system.limit == Limit::kSystem ? "" : " or more");
}

std::string listed(const std::vector<std::string>& parts) {
  std::string text;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    text += (i == 0 ? "" : i + 1 == parts.size() ? " and " : ", ") + parts[i];
  }
  return text;
}

std::string target_text(const analysis::Target& target) {
  std::vector<std::string> parts;
  for (const auto& [name, limit] : analysis::kTargetPercentiles) {
    if (target.*limit) {
      parts.push_back(fmt::format("{} up to {}", name, latency_text(target.*limit)));
    }
  }
  for (std::size_t i = 0; i < record::kParts.size(); ++i) {
    if (const auto limit = target.p99_of_max_ns.at(i)) {
      parts.push_back(fmt::format("{} p99 up to {}", record::kParts.at(i), latency_text(limit)));
    }
  }
  if (target.p99_over_p50_max) {
    parts.push_back(fmt::format("p99 up to {:g} times p50", *target.p99_over_p50_max));
  }
  return listed(parts);
}

conclude::Conclusion answer_conclusion(const Answer& answer) {
  const std::string target = target_text(answer.target);
  std::vector<const SystemAnswer*> known;
  std::vector<std::string> unknown;
  for (const SystemAnswer& system : answer.systems) {
    if (is_known(system)) {
      known.push_back(&system);
    } else if (system.limit == Limit::kMachine &&
               machine_bound(system) == analysis::Bound::kBaseline) {
      unknown.push_back(system.label);
    }
  }
  const bool is_in_nodes = !known.empty() && known.front()->per_node_per_s;
  const bool is_ranked = !answer.pairs.empty() && !is_in_nodes;
  if (is_throughput_only(answer)) {
    return conclusion_of(answer.statements,
                         is_ranked ? ranking_sentences(answer) : throughput_sentence(answer));
  }
  std::string text = known.empty() ? "" : rate_sentence(answer, known);
  if (is_ranked && !known.empty()) {
    text = ranking_sentences(answer);
  }
  if (!unknown.empty() && (known.empty() || !is_searched(answer))) {
    text += fmt::format(
        "{}This machine cannot tell how much {} sustain{} with {}: the no-op baseline misses that "
        "as well.",
        text.empty() ? "" : " ", listed(unknown), unknown.size() == 1 ? "s" : "", target);
  }
  text = text.empty() ? "No run gives a sustained rate." : text;
  if (known.empty()) {
    for (const std::string& caveat : capacity_caveats(answer)) {
      text += " " + caveat;
    }
  }
  // Only `bench` has a common rate; `search` is asked about the target alone.
  if (is_ranked ? known.empty() : answer.common_per_s && !is_in_nodes) {
    text.insert(0, throughput_sentence(answer) + " ");
  }
  return conclusion_of(answer.statements, text);
}

std::string answer_sentence(const Answer& answer) { return answer_conclusion(answer).headline; }

namespace {

Section summary_of(const Answer& answer) {
  Section section;
  for (Table& table : answer_tables(answer)) {
    section.add(std::move(table));
  }
  section.add(Notes{answer_notes(answer)});
  return section;
}

}  // namespace

std::string answer_text(const Answer& answer, Format format) {
  Section section = summary_of(answer);
  if (const auto ranking = ranking_table(answer); ranking && format == Format::kText) {
    section.blocks.insert(section.blocks.begin(), {*ranking});
  }
  return printed(concluding(answer_conclusion(answer), {std::move(section)}), format);
}

std::string next_command(const Answer& answer, const std::string& folder,
                         const std::map<std::string, std::string>& arguments) {
  std::vector<std::string> measured;
  std::string options;  // of the first
  for (const SystemAnswer& system : answer.systems) {
    const std::string& name = system.conditions.system;
    if (system.at.runs > 0 && std::find(measured.begin(), measured.end(), name) == measured.end()) {
      if (measured.empty()) {
        options = search_options(system.conditions);
      }
      measured.push_back(name);
    }
  }
  return measured.size() > 1 && !is_searched(answer)
             ? fmt::format("compare {} --between system={} system={}", folder, measured[0],
                           measured[1])
         : measured.empty()
             ? ""
             : fmt::format(
                   "search {}{}\n            # longer trials; add your other options",
                   arguments.contains(measured[0]) ? arguments.at(measured[0]) : measured[0],
                   options);
}

Section answer_section(const Subject& subject) {
  return {.title = "Summary",
          .id = "answer",
          .blocks = subject.answer.systems.empty() ? Blocks() : summary_of(subject.answer).blocks};
}

}  // namespace raftperf::report
