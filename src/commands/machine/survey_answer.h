// SPDX-License-Identifier: Apache-2.0
//
// What a survey means for measurements, and its text and JSON.
#pragma once

#include <optional>
#include <string>

#include "machine/answer.h"
#include "machine/survey.h"

namespace raftperf::machine {

/// Whether the pauses of a phase would change a p99 near the target by more than the margin.
bool disturbs(const Phase& phase, load::Duration p99_target);

/// REQUIRES: at least one phase.
Answer survey_answer(const Survey& survey, load::Duration p99_target);

/// The findings and the advice as one line; nothing if there are none, or after an interruption.
std::optional<std::string> survey_warning(const Survey& survey, load::Duration p99_target);

nlohmann::ordered_json survey_json(const Survey& survey);

}  // namespace raftperf::machine
