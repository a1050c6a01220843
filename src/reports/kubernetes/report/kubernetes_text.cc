// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/report/kubernetes_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "base/escape.h"
#include "base/numbers.h"
#include "kubernetes/report/run_blocks.h"
#include "kubernetes/report/watch_text.h"
#include "report/capacity_text.h"

namespace raftperf::report {

std::string nodes_text(double per_s, double per_node_per_s, Rounding rounding) {
  const auto nodes = static_cast<std::uint64_t>(std::max(1.0, std::round(per_s / per_node_per_s)));
  std::uint64_t unit = 1;
  while (nodes / unit >= 100) {
    unit *= 10;
  }
  return count_text((nodes + (rounding == Rounding::kUp ? unit - 1 : 0)) / unit * unit);
}

std::string load_text(const analysis::SystemAnswer& system, double per_s, Rounding rounding) {
  return system.per_node_per_s ? nodes_text(per_s, *system.per_node_per_s, rounding) + " nodes"
                               : offered_text(per_s);
}

std::string node_sentences(const analysis::SystemAnswer& system) {
  const auto nodes = [&system](double per_s, Rounding rounding = Rounding::kDown) {
    return nodes_text(per_s, system.per_node_per_s.value(), rounding);
  };
  const auto rate = headline_rate(system);
  const bool is_limit = system.limit == analysis::SystemAnswer::Limit::kSystem;
  const std::string range = headline_range(system, system.per_node_per_s);
  std::string text =
      rate ? fmt::format("{} sustains the load of {} Kubernetes nodes{}", system.label,
                         range.empty() ? nodes(*rate) : range, is_limit ? "" : " or more")
           : fmt::format("{} does not sustain the load of {} Kubernetes nodes", system.label,
                         nodes(system.missed_per_s.value_or(0), Rounding::kUp));
  if (system.capacity && system.capacity->lacks_hold) {
    text += " (not confirmed)";
  } else if (system.capacity && system.capacity->within_target && is_limit) {
    const analysis::RateRange& estimated_limit = *system.capacity->within_target;
    text += fmt::format(" (the limit is {} to {})", nodes(estimated_limit.low_per_s),
                        nodes(estimated_limit.high_per_s, Rounding::kUp));
  }
  if (!is_limit || system.missed.empty()) {
    return text + ".";
  }
  const std::string during = during_text(system.watch_stalled);
  return fmt::format("{}. At {} nodes, {}{}.", text,
                     nodes(system.missed_per_s.value_or(0), Rounding::kUp), miss_text(system),
                     during.empty() ? "" : "; watch events stall " + during);
}

std::string model_line(const std::string& assumptions, double per_node_per_s) {
  return fmt::format("{}; {:.3g} operations/s per node", printable_text(assumptions),
                     per_node_per_s);
}

Blocks sizing_blocks(const analysis::Answer& answer) {
  Blocks blocks;
  for (const analysis::SystemAnswer& system : answer.systems) {
    if (system.per_node_per_s && system.sized) {
      const std::string load = load_text(system, system.sized->offered_per_s.value_or(0));
      blocks += field("sizing", {system.label + " at " + load}) + sizing_blocks(*system.sized);
    }
  }
  if (const analysis::SystemAnswer& first = answer.systems.front(); first.per_node_per_s) {
    blocks += field(
        "model", {model_line(first.sized.value_or(first.row).assumptions, *first.per_node_per_s)});
  }
  return blocks;
}

}  // namespace raftperf::report
