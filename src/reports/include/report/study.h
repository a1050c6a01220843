// SPDX-License-Identifier: Apache-2.0
//
// Several experiments as one document, for `markdown_page`.
#pragma once

#include <string>
#include <vector>

#include "report/document.h"
#include "report/inputs.h"

namespace raftperf::report {

struct Experiment {
  std::string name;
  Inputs inputs;
  analysis::Target target;
};

/// Each experiment is one of the document's `others`, with every table of its page, and the charts
/// that show its result. REQUIRES: there is at least one.
Document make_study(const std::vector<Experiment>& experiments, double p99_over_p50_max);

}  // namespace raftperf::report
