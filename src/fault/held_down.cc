// SPDX-License-Identifier: Apache-2.0
#include "fault/held_down.h"

#include <fmt/format.h>

#include <algorithm>

namespace raftperf::fault {
namespace {

// Several of the usual election timeouts, which are 1 to 2 s.
constexpr double kHeldDownS = 5;

}  // namespace

std::vector<record::FailureRecord> find_held_down(const Service& service,
                                                  std::span<const record::FaultRecord> steps,
                                                  int nodes) {
  std::vector<record::FailureRecord> failures;
  int active = 0;
  for (std::size_t i = 0; i < steps.size() && nodes >= 3; ++i) {
    const record::FaultRecord& step = steps[i];
    active += step.healing ? -1 : 1;
    if (step.reaction != record::kKeptRunning || active != 1) {
      continue;
    }
    // The next step is its healing, or another fault, which may have taken the majority.
    const double end_s = i + 1 < steps.size() ? steps[i + 1].at_s : service.length_s;
    for (const Service::Outage& outage : service.outages) {
      if (const double down_s = end_s - std::max(outage.start_s, step.at_s);
          outage.end_s >= end_s && down_s >= kHeldDownS) {
        failures.push_back(
            {.code = "stayed_down",
             .node = step.nodes.front(),
             .at_s = end_s,
             .detail = fmt::format("the cluster stayed down for {:.1f} s while node{} kept running "
                                   "on a failing disk, although a majority was healthy",
                                   down_s, step.nodes.front())});
      }
    }
  }
  return failures;
}

}  // namespace raftperf::fault
