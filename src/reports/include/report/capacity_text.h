// SPDX-License-Identifier: Apache-2.0
//
// The results of a capacity search as sentences, cells and tables.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "analysis/findings.h"
#include "base/table.h"
#include "report/document.h"

namespace raftperf::report {

/// The rate of one Kubernetes node. With one, a load is given in nodes.
using PerNode = std::optional<double>;

/// "19,000".
std::string bare_rate(double per_s, PerNode per_node_per_s = {});

/// "19,000 to 21,500".
std::string range_text(const analysis::RateRange& range, PerNode per_node_per_s = {});
std::string limit_title(PerNode per_node_per_s);

/// The rate to plan with if there is one, otherwise `rate_per_s`.
std::optional<double> headline_rate(const analysis::SystemAnswer& system);

/// "5,000 to 21,500" for a search without a confirmed rate; otherwise empty.
std::string headline_range(const analysis::SystemAnswer& system, PerNode per_node_per_s = {});

/// "rate varies because the cluster stalls at snapshots". REQUIRES: `varies_by` is not empty.
std::string variation_text(const analysis::SystemAnswer& system);

/// The long runs that missed the target, or that there was none.
std::vector<std::string> confirmation_remarks(const analysis::SystemAnswer& system);

/// "about 20,000/s (90 % confidence interval: 17,500 to 23,000)". REQUIRES: it has a limit.
std::string limit_estimate_text(const analysis::SystemAnswer& system);

/// Why the target was missed at `missed_per_s`. A percentile of a search is quoted only if enough
/// time was measured at that rate. REQUIRES: `missed` is not empty.
std::string miss_text(const analysis::SystemAnswer& system);

/// The command that checks each rate to plan with, on a line of its own.
Blocks repeat_commands(const analysis::Answer& answer);

/// Sentences on where the machine or the client was the limit, and on how the systems were
/// compared.
std::vector<std::string> capacity_caveats(const analysis::Answer& answer);

Cell throughput_cell(const analysis::SystemAnswer& system);

/// The range and the limit of the throughput.
std::vector<Cell> throughput_cells(const analysis::SystemAnswer& system);

/// The range of the estimated limit, the stalled time next to it, and what sets that limit.
std::vector<Cell> capacity_cells(const analysis::SystemAnswer& system);

/// The estimated limit of each searched system at the other targets; no rows if no search had
/// passes.
Table other_targets_table(const analysis::Answer& answer);

/// Clauses on the uncertainty of one system's results.
std::vector<std::string> capacity_remarks(const analysis::SystemAnswer& system);

}  // namespace raftperf::report
