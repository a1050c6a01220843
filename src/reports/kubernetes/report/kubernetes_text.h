// SPDX-License-Identifier: Apache-2.0
//
// Results of the Kubernetes workload, in nodes instead of operations per second.
#pragma once

#include <cstdint>
#include <string>

#include "analysis/findings.h"
#include "report/document.h"

namespace raftperf::report {

/// "etcd sustains the load of 1,500 Kubernetes nodes ...", and what happens above that.
/// REQUIRES: the system has a `per_node_per_s`, and a sustained or a missed rate.
std::string node_sentences(const analysis::SystemAnswer& system);

enum class Rounding : std::uint8_t { kDown, kUp };

/// The nodes whose load this rate is, to two digits: the model supports no more. What was sustained
/// is rounded down, and what was missed up.
std::string nodes_text(double per_s, double per_node_per_s, Rounding rounding = Rounding::kDown);

/// "1,500 nodes" of the Kubernetes workload, and "312/s" of any other.
std::string load_text(const analysis::SystemAnswer& system, double per_s,
                      Rounding rounding = Rounding::kDown);

/// `assumptions` are those of the record.
std::string model_line(const std::string& assumptions, double per_node_per_s);

/// The model, and what each system needed at the load that it sustained.
Blocks sizing_blocks(const analysis::Answer& answer);

}  // namespace raftperf::report
