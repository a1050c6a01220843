// SPDX-License-Identifier: Apache-2.0
//
// What the sections share that show single points side by side.
#pragma once

#include <string>
#include <vector>

#include "report/document.h"
#include "report/subject.h"

namespace raftperf::report {

/// A name for each configuration: its system and version, and what tells it from that system's
/// others.
std::vector<std::string> configuration_names(const std::vector<analysis::Conditions>& set_ups);

/// A row of `analysis::median_rows`, with the words that tell it from the others.
struct NamedPoint {
  std::string name;
  analysis::SweepRow row;
};

/// A line for each point, from its p50 to its farthest known percentile.
Figure ranges_chart(const Subject& subject, std::string title, std::string caption,
                    const std::vector<NamedPoint>& points);

std::string achieved_text(const analysis::SweepRow& row);

/// OVERLOADED, SUSPECT, or both; empty for a point without either.
Cell caveat_cell(const analysis::SweepRow& row);

}  // namespace raftperf::report
