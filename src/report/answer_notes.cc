// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

#include "base/numbers.h"
#include "kubernetes/report/kubernetes_text.h"
#include "report/answer.h"
#include "report/answer_parts.h"
#include "report/capacity_text.h"
#include "report/ranking.h"
#include "report/set_up.h"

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
    rates.reserve(system.missed_below_per_s.size());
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

}  // namespace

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

}  // namespace raftperf::report
