// SPDX-License-Identifier: Apache-2.0
//
// The configuration of each system of an answer, so that a reader can tell whether its result is
// fair.
#pragma once

#include "analysis/findings.h"
#include "base/table.h"

namespace raftperf::report {

/// The client protocol, log and snapshot interval of each system; empty if no row states them.
Table configuration_table(const analysis::Answer& answer);

/// Whether a system without a log stands beside one with a log. Such systems have no order.
bool mixes_no_log(const analysis::Answer& answer);

}  // namespace raftperf::report
