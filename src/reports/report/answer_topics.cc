// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "base/collections.h"
#include "base/numbers.h"
#include "kubernetes/report/kubernetes_text.h"
#include "report/answer.h"
#include "report/answer_parts.h"
#include "report/capacity_text.h"
#include "report/configuration.h"
#include "report/cost_table.h"
#include "report/ranking.h"

namespace raftperf::report {
namespace {

using analysis::Answer;
using analysis::SystemAnswer;
using Limit = SystemAnswer::Limit;

const char* machine_cause(const SystemAnswer& system) {
  switch (machine_bound(system)) {
    case analysis::Bound::kClient:
      return "the load generator fell behind";
    case analysis::Bound::kInterference:
      return "the machine paused, or other programs took CPU time; measure again on an idle one";
    case analysis::Bound::kInFlight:
      return "the in-flight limit was reached";
    default:
      return "the no-op baseline misses the target too";
  }
}

/// The rate, rounded to two significant digits.
std::string about_text(double per_s) {
  const double unit = std::pow(10.0, std::max(0.0, std::floor(std::log10(per_s)) - 1));
  return offered_text(std::round(per_s / unit) * unit);
}

/// Why a system's answer is no higher rate.
std::vector<std::string> limit_of(const SystemAnswer& system) {
  if (system.capacity && system.capacity->is_throughput_only()) {
    return {};
  }
  if (system.limit == Limit::kRange) {
    return {headline_rate(system) < system.rate_per_s
                ? load_text(system, system.rate_per_s.value_or(0)) +
                      ", the highest load measured, met the target on average but is not confirmed"
                : "no higher rate was measured"};
  }
  if (system.missed.empty()) {
    return {};
  }
  const std::string miss = fmt::format(
      "at {} {}", load_text(system, *system.missed_per_s, Rounding::kUp), miss_text(system));
  const bool has_estimate =
      system.capacity && system.capacity->is_continuous && system.capacity->within_target;
  if (system.limit == Limit::kMachine) {
    return {fmt::format("{}, and {}", miss, machine_cause(system))};
  }
  if (!has_estimate) {
    return {miss + (system.bottleneck.empty() ? "" : "; " + system.bottleneck)};
  }
  const bool is_latency = system.missed.front().criterion >= analysis::Criterion::kP99OverP50;
  const bool has_cause = !system.bottleneck.empty() && system.bottleneck_code != "none";
  return {fmt::format("{}; {}", limit_estimate_text(system),
                      has_cause    ? "in a run near that rate, " + system.bottleneck
                      : is_latency ? "the slow operations near that rate are unexplained"
                                   : miss)};
}

std::vector<std::string> drift_of(const SystemAnswer& system) {
  if (!system.drift) {
    return {};
  }
  return {fmt::format(
      "the throughput {} by {:.0f} % while the limit was measured, so the speed of the machine or "
      "the state of the cluster changed",
      *system.drift > 1 ? "rose" : "fell", 100 * std::abs(*system.drift - 1))};
}

std::vector<std::string> variation_of(const SystemAnswer& system) {
  return system.varies_by.empty() ? std::vector<std::string>()
                                  : std::vector{"the " + variation_text(system)};
}

std::vector<std::string> caveats_about(const SystemAnswer& system) {
  std::vector<std::string> caveats;
  if (!caveat_of(system).empty() && caveat_of(system) != "not judged") {
    caveats.push_back(caveat_of(system));
  }
  if (!system.throughput_doubt.empty() && system.throughput_doubt != caveat_of(system)) {
    caveats.push_back("the throughput is " + system.throughput_doubt);
  }
  auto rates = to_vector<std::string>(system.missed_below_per_s,
                                      [&](const double rate) { return load_text(system, rate); });
  if (!rates.empty()) {
    caveats.push_back(listed(rates) + " missed the target although higher rates met it");
  }
  if (system.changed) {
    caveats.emplace_back(
        "p50 changed during a run at the sustained rate, so a longer run may differ");
  }
  return caveats;
}

/// Each text of each system, after the names of all systems that have it.
std::vector<std::string> by_system(const Answer& answer,
                                   std::vector<std::string> (*texts_of)(const SystemAnswer&)) {
  std::vector<std::string> lines;
  std::map<std::string, std::vector<std::string>> labels;
  for (const SystemAnswer& system : answer.systems) {
    for (const std::string& text : texts_of(system)) {
      if (labels[text].empty()) {
        lines.push_back(text);
      }
      labels[text].push_back(system.label);
    }
  }
  for (std::string& line : lines) {
    line = fmt::format("{}: {}", listed(labels[line]), line);
  }
  return lines;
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
  return system.row.payload_bytes   ? fmt::format("{} B", *system.row.payload_bytes)
         : system.row.request_bytes ? fmt::format("its own, {} B", *system.row.request_bytes)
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

std::vector<std::string> parts_of(std::string_view rest) {
  std::vector<std::string> all;
  while (!rest.empty()) {
    all.emplace_back(rest.substr(0, rest.find(analysis::kLogSeparator)));
    rest.remove_prefix(std::min(rest.size(), all.back().size() + analysis::kLogSeparator.size()));
  }
  return all;
}

std::vector<std::string> limitations_of(const SystemAnswer& system) {
  return parts_of(system.row.limitations);
}

std::vector<std::string> settings_of(const SystemAnswer& system) {
  return parts_of(system.row.deciding_settings);
}

/// The systems whose clients cost more or less than those of the others.
std::string protocol_note(const Answer& answer) {
  std::vector<std::string> labels;
  for (const SystemAnswer& system : answer.systems) {
    if (!system.row.protocol.empty() && system.row.protocol != "wire") {
      labels.push_back(system.label);
    }
  }
  return labels.empty() || answer.pairs.empty() ? "" : "own client protocol: " + listed(labels);
}

std::string read_mode_note(const Answer& answer) {
  const auto mode_of = [](const SystemAnswer& system) { return system.row.read_mode; };
  const std::string first = mode_of(answer.systems.front());
  const bool is_common = std::ranges::all_of(
      answer.systems, [&](const SystemAnswer& each) { return mode_of(each) == first; });
  const std::string text = is_common ? first : each_text(answer, mode_of);
  return text.empty() ? "" : "read mode: " + text;
}

/// The commonest number of clients behind the throughputs, and the systems that had another.
std::string clients_note(const Answer& answer) {
  const auto clients_of = [](const SystemAnswer& system) {
    return system.capacity ? system.capacity->clients.value_or(0) : 0;
  };
  std::map<std::uint64_t, std::vector<std::string>> labels;
  for (const SystemAnswer& system : answer.systems) {
    labels[clients_of(system)].push_back(system.label);
  }
  labels.erase(0);
  if (labels.empty()) {
    return "";
  }
  const auto usual = labels.extract(
      std::ranges::max_element(labels, {}, [](const auto& each) { return each.second.size(); }));
  std::string text = "clients: " + count_text(usual.key());
  for (const auto& [clients, systems] : labels) {
    text += fmt::format(", {}{} for {}", clients == labels.begin()->first ? "but " : "",
                        count_text(clients), listed(systems));
  }
  return text;
}

std::vector<std::string> failed_operations_of(const SystemAnswer& system) {
  const double share = system.capacity ? system.capacity->failed_share : 0;
  return share < load::kFailedShareMax
             ? std::vector<std::string>()
             : std::vector{percent_text(share) + " of the operations while it was saturated"};
}

/// What the systems have in common, or how they differ.
Blocks configuration_line(const Answer& answer) {
  std::vector parts{
      alike_note(answer, "payload", "payload", payload_text),
      alike_note(answer, "durability", "durability",
                 [](const SystemAnswer& system) { return system.conditions.durability; }),
      alike_note(answer, "workload", "workload",
                 [](const SystemAnswer& system) { return workload_of(system.conditions); }),
      alike_note(answer, "rtt", "emulated round trip",
                 [](const SystemAnswer& system) { return rtt_of(system.conditions); }),
      alike_note(answer, "sync_time", "emulated sync time",
                 [](const SystemAnswer& system) { return sync_time_of(system.conditions); }),
      read_mode_note(answer),
      clients_note(answer),
      protocol_note(answer),
      version_note(answer)};
  if (contains(answer.unlike, "machine")) {
    parts.push_back("NOT THE SAME machine: " + each_text(answer, [](const SystemAnswer& system) {
                      return "(" + system.conditions.machine + ")";
                    }));
  }
  std::erase(parts, "");
  return parts.empty() ? Blocks() : field("set-up", parts);
}

/// A check that agrees with the time slices is a detail. The check of two builds is among their
/// notes.
Blocks slice_check_blocks(const Answer& answer) {
  const analysis::SliceCheck& check = answer.slice_check;
  std::vector<std::string> lines = to_lines(check);
  if (answer.rising_rounds > 0) {
    lines.push_back(fmt::format("rounds count from number {}, since a JVM was still speeding up",
                                answer.rising_rounds + 1));
  }
  return is_searched(answer) ? details_unless(check.overrules || !check.contradictions.empty(),
                                              fields("turns", lines))
                             : Blocks();
}

}  // namespace

Blocks answer_blocks(const Answer& answer) {
  if (answer.systems.empty()) {
    return {};
  }
  const bool is_quick = is_throughput_only(answer);
  // Else the caveats are in the headline.
  const bool has_metric = is_quick || std::ranges::any_of(answer.systems, is_known);
  const Blocks cpu_legend =
      fields("", {has_cpu(answer) ? "leader, follower, client: CPU time per operation" : ""});
  const Blocks limits = fields("limit", by_system(answer, limit_of));
  // Without estimated limits, the `limit` lines are details of a comparison, whose headline has the
  // deciding one.
  const bool shows_limits = answer.pairs.empty() || is_continuous(answer);
  // The headline gives the cause for a single system.
  const Blocks ranges =
      answer.systems.size() > 1 ? fields("range", by_system(answer, variation_of)) : Blocks();

  const Blocks summary =
      table_block(summary_table(answer)) + (is_searched(answer) ? Blocks() : cpu_legend) +
      (shows_limits ? limits : Blocks()) + fields("drift", by_system(answer, drift_of)) + ranges +
      sizing_blocks(answer) + fields("confirming", by_system(answer, confirmation_remarks)) +
      slice_check_blocks(answer) + fields("failed", by_system(answer, failed_operations_of)) +
      fields("caveat", by_system(answer, caveats_about)) +
      (has_metric ? fields("note", capacity_caveats(answer)) : Blocks()) +
      fields("estimate", {is_quick ? "" : core_note(answer)}) + configuration_line(answer) +
      fields("setting", by_system(answer, settings_of)) + repeat_commands(answer);
  const Blocks ratios = table_block(pair_table(answer));
  const Blocks capacity =
      table_block(capacity_table(answer)) + (shows_limits ? Blocks() : limits) +
      fields("evidence", by_system(answer, capacity_remarks)) +
      fields("", {is_searched(answer)
                      ? "Ranges and intervals describe this machine during this measurement."
                      : ""});
  const Blocks latency =
      table_block(common_rate_table(answer)) + (answer.common_per_s ? cpu_legend : Blocks());
  const Blocks configuration = table_block(configuration_table(answer)) +
                               fields("limitation", by_system(answer, limitations_of));
  return summary + details(ratios, "Ratios") + details(capacity, "Limit") +
         details(table_block(other_targets_table(answer)), "Other targets") +
         details(latency, "Latency") + details(table_block(common_cost_table(answer)), "Cost") +
         details(configuration, "Set-up");
}

}  // namespace raftperf::report
