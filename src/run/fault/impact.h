// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "record/fault_record.h"

namespace raftperf::fault {

/// What clients saw in the window. Times are seconds since its start.
struct Service {
  struct Outage {
    double start_s = 0;
    double end_s = 0;
    bool ended_by_timeout = false;
    double overloaded_s = 0;  ///< What `separate_overload` has cut from its end.
  };
  /// The operations that were due in one second.
  struct Second {
    double start_s = 0;
    std::uint64_t failed = 0;
    bool within_target = false;
    std::optional<double> p99_us{};
    bool has_no_backlog = false;
    std::uint64_t scheduled = 0;
    std::optional<double> p50_us{};
  };

  double length_s = 0;
  std::vector<Outage> outages;  ///< In time order.
  std::vector<Second> seconds;  ///< In time order.
};

/// Ends each outage when the cluster began to commit steadily, if its clients still got no response
/// in time for two seconds or more. `commits_s` are the times at which it was seen to advance, in
/// order.
void separate_overload(std::span<const double> commits_s, Service& service);

/// Whether p99 stayed over the target although the last step left the cluster time to recover.
/// REQUIRES: `steps` have been through `attribute_impact`.
bool missed_recovery(const Service& service, std::span<const record::FaultRecord> steps);

/// Fills in outage, recovery, backlog and failed operations of each injection and removal of a
/// fault, as docs/FAULTS.md defines them. REQUIRES: `steps` are in the order of `at_s`.
void attribute_impact(const Service& service, std::vector<record::FaultRecord>& steps);

}  // namespace raftperf::fault
