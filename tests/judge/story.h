// SPDX-License-Identifier: Apache-2.0
//
// The events and the evidence of a run that a test makes up.
#pragma once

#include <chrono>
#include <optional>
#include <vector>

#include "judge/judge.h"

namespace raftperf::judge {

struct Story {
  std::vector<cluster::Event> events{};
  Layout layout{.nodes = 3, .were_started = true};
  Evidence evidence{.load = {.length_s = 10}};

  cluster::Event& add(double at_s, cluster::EventCode code, std::optional<int> node) {
    const auto since =
        std::chrono::round<std::chrono::microseconds>(std::chrono::duration<double>(at_s));
    return events.emplace_back(cluster::Event{
        .time = layout.window_start + since, .node = node, .code = code, .detail = ""});
  }

  void add_exit(double at_s, int node, const cluster::NodeExit& exit, bool is_planned = false) {
    cluster::Event& event = add(at_s, cluster::EventCode::kNodeExited, node);
    event.exit = exit;
    event.detail = words_for(exit);
    event.origin = is_planned ? cluster::EventOrigin::kPlanned : cluster::EventOrigin::kUnplanned;
  }

  static std::string words_for(const cluster::NodeExit& exit) {
    return exit.signal ? "pid 7 was killed by signal " + std::to_string(*exit.signal) + " (name)"
                       : "pid 7 exited with status " + std::to_string(exit.status.value_or(0));
  }

  [[nodiscard]] Verdict verdict() const { return verdict_of(account_of(events, layout), evidence); }
};

}  // namespace raftperf::judge
