// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "report/document.h"
#include "report/subject.h"

namespace raftperf::report {

/// Judgements first, then what they rest on. Reads the histograms and timelines of the runs.
/// Runs on another machine, or with the servers in another place, are a document of their own in
/// it: no chart and no table has both.
Document make_report(const Inputs& inputs,
                     const analysis::Target& target = analysis::kDefaultTarget);

/// The sections of a report that say how much load is carried, within the target and in comfort;
/// without any if no rate was measured that can be analysed.
Document make_analysis(const Subject& subject);

}  // namespace raftperf::report
