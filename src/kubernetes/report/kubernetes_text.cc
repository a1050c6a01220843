// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/report/kubernetes_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "base/escape.h"
#include "base/numbers.h"
#include "kubernetes/report/watch_text.h"
#include "report/answer.h"
#include "report/capacity_text.h"

namespace raftperf::report {

std::string node_sentences(const analysis::SystemAnswer& system) {
  const auto nodes = [&system](double per_s) {  // Two digits: the model supports no more.
    const double exact = std::max(1.0, per_s / *system.per_node_per_s);
    const double unit = std::pow(10.0, std::max(0.0, std::floor(std::log10(exact)) - 1));
    return count_text(static_cast<std::uint64_t>(std::round(exact / unit) * unit));
  };
  const auto rate = headline_rate(system);
  const bool is_limit = system.limit == analysis::SystemAnswer::Limit::kSystem;
  std::string text = rate ? fmt::format("{} sustains the load of {} Kubernetes nodes{}",
                                        system.label, nodes(*rate), is_limit ? "" : " or more")
                          : fmt::format("{} does not sustain the load of {} Kubernetes nodes",
                                        system.label, nodes(system.missed_per_s.value_or(0)));
  if (system.capacity && system.capacity->lacks_hold) {
    text += " (not confirmed)";
  } else if (system.capacity && system.capacity->within_target && is_limit) {
    const analysis::RateRange& edge = *system.capacity->within_target;
    text +=
        fmt::format(" (the edge is at {} to {})", nodes(edge.low_per_s), nodes(edge.high_per_s));
  }
  if (!is_limit || system.missed.empty()) {
    return text + ".";
  }
  const std::string during = during_text(system.watch_stalled);
  return fmt::format("{}. At {} nodes, {}{}.", text, nodes(system.missed_per_s.value_or(0)),
                     failure_text(system.missed.front()),
                     during.empty() ? "" : "; watch events stall " + during);
}

std::vector<std::string> model_lines(const std::string& assumptions, double per_node_per_s,
                                     bool is_compacted) {
  return {
      fmt::format("{}: {:.3g} operations/s per node", printable_text(assumptions), per_node_per_s),
      fmt::format("one API server watches, and another restarts in each run; {}",
                  is_compacted ? "compaction every 5 min, or twice in a short run"
                               : "raftperf does not compact this cluster")};
}

}  // namespace raftperf::report
