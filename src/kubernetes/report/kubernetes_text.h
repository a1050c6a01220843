// SPDX-License-Identifier: Apache-2.0
//
// Results of the Kubernetes workload, in nodes instead of operations per second.
#pragma once

#include <string>
#include <vector>

#include "analysis/findings.h"

namespace raftperf::report {

/// "etcd sustains the load of 1,500 Kubernetes nodes ...", and what happens above that.
/// REQUIRES: the system has a `per_node_per_s`, and a sustained or a missed rate.
std::string node_sentences(const analysis::SystemAnswer& system);

/// The model in two lines. `assumptions` are those of the record.
std::vector<std::string> model_lines(const std::string& assumptions, double per_node_per_s,
                                     bool is_compacted);

}  // namespace raftperf::report
