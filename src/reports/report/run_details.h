// SPDX-License-Identifier: Apache-2.0
//
// A run's workload, network and faults, in the words that the summary and the page share.
#pragma once

#include <string>
#include <vector>

#include "base/table.h"
#include "record/run_record.h"

namespace raftperf::report {

/// Operation mix, keys and destination, one phrase each. Empty for older records.
std::vector<std::string> workload_parts(const record::RunRecord& record);

/// "12 of 4,000 reads found no key (0.30 %)"; empty if misses were not counted.
std::string misses_text(const record::RunRecord& record);

/// Measured and requested round trips, and the cost of the relay. Empty without emulation.
std::vector<std::string> network_parts(const record::RunRecord& record);

/// A value of --fault with a space after each comma, where it can wrap.
std::string schedule_text(const std::string& schedule);

/// "isolate-leader (node0)" or "isolate-leader healed".
std::string fault_label(const record::FaultRecord& fault);

/// One row for each injection and removal of a fault.
Table fault_table(const record::RunRecord& record);

/// "20,000 operations on 40 keys checked in 0.31 s".
std::string history_text(const record::LinearizabilityRecord& check);

}  // namespace raftperf::report
