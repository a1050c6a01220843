// SPDX-License-Identifier: Apache-2.0
//
// The outcome of `chaos --random`, for people and for programs.
#pragma once

#include "experiment/random/random_chaos.h"
#include "report/document.h"

namespace raftperf::experiment {

/// The seed, the knobs that speed the system up, and what is left out.
report::Blocks random_configuration(const RandomPlan& plan,
                                    const std::vector<std::string>& left_out);

report::Document random_document(const RandomPlan& plan, const RandomOutcome& outcome);
record::Json random_json(const RandomPlan& plan, const RandomOutcome& outcome);

}  // namespace raftperf::experiment
