// SPDX-License-Identifier: Apache-2.0
//
// The tables and notes below an answer's headline, and what all three ask about the answer.
#pragma once

#include <algorithm>
#include <string>

#include "analysis/findings.h"
#include "base/collections.h"
#include "report/document.h"

namespace raftperf::report {

/// REQUIRES: the machine was the limit.
inline analysis::Bound machine_bound(const analysis::SystemAnswer& system) {
  return system.capacity ? system.capacity->bound : analysis::Bound::kBaseline;
}

inline bool is_searched(const analysis::Answer& answer) {
  return std::ranges::any_of(
      answer.systems, [](const analysis::SystemAnswer& each) { return each.capacity.has_value(); });
}

inline bool is_continuous(const analysis::Answer& answer) {
  return std::ranges::any_of(answer.systems, [](const analysis::SystemAnswer& each) {
    return each.capacity && each.capacity->is_continuous;
  });
}

inline bool is_known(const analysis::SystemAnswer& system) {
  return system.rate_per_s || system.limit == analysis::SystemAnswer::Limit::kSystem;
}

/// Whether the search measured only the throughput, as `bench --quick` does.
inline bool is_throughput_only(const analysis::Answer& answer) {
  return is_searched(answer) &&
         std::ranges::all_of(answer.systems, [&answer](const analysis::SystemAnswer& each) {
           return !answer.names_figures_of(each) ||
                  (each.capacity ? each.capacity->is_throughput_only() : !is_known(each));
         });
}

/// The caveat on the metric that is the system's result.
inline const std::string& caveat_of(const analysis::SystemAnswer& system) {
  return system.capacity && system.capacity->is_throughput_only() ? system.throughput_doubt
                                                                  : system.doubt;
}

/// Sweep tables of other load generators have no CPU time.
inline bool has_cpu(const analysis::Answer& answer) {
  return std::any_of(
      answer.systems.begin(), answer.systems.end(), [](const analysis::SystemAnswer& system) {
        return system.at.leader_cpu_us || system.at.follower_cpu_us || system.at.client_cpu_us;
      });
}

/// A row for each system, in the order of their throughput.
Table summary_table(const analysis::Answer& answer);
/// The range of a search's estimated limit or else of its throughput, and what limits it.
Table capacity_table(const analysis::Answer& answer);
/// Latency and CPU time at the rate that all searched systems were offered.
Table common_rate_table(const analysis::Answer& answer);

}  // namespace raftperf::report
