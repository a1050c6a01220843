// SPDX-License-Identifier: Apache-2.0
//
// The first thing that every command and the page say: how much load each system carries within
// the target.

#include "report/answer.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>

#include "base/escape.h"
#include "base/numbers.h"
#include "kubernetes/report/kubernetes_text.h"
#include "report/answer_parts.h"
#include "report/capacity_text.h"
#include "report/configuration.h"
#include "report/printed.h"
#include "report/ranking.h"
#include "report/sections.h"

namespace raftperf::report {
namespace {

using analysis::Answer;
using analysis::SystemAnswer;
using Limit = SystemAnswer::Limit;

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
  std::vector<std::string> parts{first.title() + " sustains " + carried_text(first)};
  if (known.size() > kListedMax && !mixes_no_log(answer)) {
    const auto same = std::ranges::count_if(known, [&first](const SystemAnswer* each) {
      return carried_text(*each) == carried_text(first);
    });
    parts.front() += same > 1
                         ? fmt::format(", like {} of the {} others", same - 1, known.size() - 1)
                         : fmt::format(", the highest of {} figures", known.size());
  } else {
    for (const SystemAnswer* system : std::span(known).subspan(1)) {
      parts.push_back(system->title() + " " + carried_text(*system));
    }
  }
  std::string text = listed(parts);
  if (first.capacity && first.capacity->rough && !first.capacity->held) {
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
  const bool is_default = conditions.profile.empty() || conditions.profile == "uniform";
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
  if (const std::string range = headline_range(system); !range.empty()) {
    return range + (system.limit == Limit::kSystem ? "/s" : "/s or more") + " (not confirmed)";
  }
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
    if (is_known(system) && answer.names_figures_of(system)) {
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
                         is_ranked ? ranking_sentences(answer)
                                   : throughput_sentence(answer) + uncompared_sentence(answer));
  }
  std::string text = known.empty() ? "" : rate_sentence(answer, known);
  if (is_ranked && !known.empty()) {
    text = ranking_sentences(answer);
  }
  const bool has_planned_rate = is_continuous(answer) && known.size() == 1 &&
                                known.front()->capacity && known.front()->capacity->held;
  if (has_planned_rate && known.front()->limit == Limit::kSystem && !is_ranked && !is_in_nodes) {
    text += " That is the rate to plan with.";
  }
  if (answer.systems.size() == 1 && !known.empty() && !known.front()->varies_by.empty()) {
    text += fmt::format(" The {}.", variation_text(*known.front()));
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
  if (is_ranked ? known.empty() : answer.common_per_s && !is_in_nodes && !has_planned_rate) {
    text.insert(0, throughput_sentence(answer) + " ");
  }
  return conclusion_of(answer.statements,
                       is_ranked && !known.empty() ? text : text + uncompared_sentence(answer));
}

std::string answer_sentence(const Answer& answer) { return answer_conclusion(answer).headline; }

std::string answer_text(const Answer& answer, Format format, Detail detail) {
  return printed(concluding(answer_conclusion(answer), {{.blocks = answer_blocks(answer)}}), format,
                 detail);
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
                   "search {}{}",
                   arguments.contains(measured[0]) ? arguments.at(measured[0]) : measured[0],
                   options);
}

}  // namespace raftperf::report
