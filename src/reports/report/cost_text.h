// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>

#include "analysis/cost_metrics.h"

namespace raftperf::report {

/// The quantity's title with its unit: "net B", "sync ms".
std::string quantity_title(analysis::CostMetric::Quantity quantity);

/// A value in the unit of its sweep column, as three digits in the unit of the title: "0.52",
/// "4,096", "12.3k"; "-" if it is unknown.
std::string quantity_text(analysis::CostMetric::Quantity quantity, std::optional<double> value);

/// "leader, per operation".
std::string group_title(analysis::CostMetric::Group group);

}  // namespace raftperf::report
