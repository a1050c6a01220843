// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "report/printed.h"
#include "report/subject.h"

namespace raftperf::report {

/// Judgements first, then what they rest on. Reads the histograms and timelines of the runs.
/// Runs on another machine, or with the servers in another place, are a document of their own in
/// it. Only a chart that is marked as unfair has both.
Document make_report(const Inputs& inputs,
                     const analysis::Target& target = analysis::kDefaultTarget,
                     double p99_over_p50_max = analysis::kP99OverP50Max);

/// What stands above several reports: their systems and failures, and their curves side by side.
/// `curves` are those of the inputs that may stand side by side.
Document make_overview(const Inputs& inputs, const Inputs& curves, const analysis::Target& target);

/// The sections of a report that say how much load is carried, within the target and in comfort;
/// without any if no rate was measured that can be analysed.
Document make_analysis(const Subject& subject);

/// What a command prints about its rows: rates, the best value of a setting, and faults.
Document make_summary(const std::vector<analysis::SweepRow>& rows, const analysis::Answer& answer,
                      Format format = Format::kText);

}  // namespace raftperf::report
