// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "analysis/target.h"
#include "conclude/conclusion.h"
#include "record/run_record.h"

namespace raftperf::report {

/// The first thing that is read of one run: the result, whether to believe it, and what to do.
/// `of_command` are the findings of the command that measured it.
conclude::Conclusion run_conclusion(const record::RunRecord& record, const analysis::Target& target,
                                    conclude::Statements of_command = {});

/// Adds that as `conclusion`, and the target with whether it was met as `target`.
void add_conclusion(const record::RunRecord& record, const analysis::Target& target,
                    conclude::Statements of_command, record::Json& json);

}  // namespace raftperf::report
