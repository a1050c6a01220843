// SPDX-License-Identifier: Apache-2.0
//
// Options under their upper-case names, in the environment and in .env.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/arguments.h"
#include "base/result.h"

namespace raftperf::cli {

/// Prints a warning for each RAFTPERF_* variable that nothing reads.
void warn_of_unknown_variables();

/// Moves each RAFTPERF_NAME?=VALUE that Make passes from .env out of `words` and into the
/// environment. Must run before any thread starts.
void export_dotenv_variables(std::vector<std::string>& words);

/// Whether a setting of .env has the name of an option, but one that other programs use so widely
/// that it cannot be taken for ours.
bool is_meant_for_another_program(std::string_view name, const std::string& value);

/// Checks a name in .env that is not an option. The file may hold settings of other programs, so
/// only a name one keystroke from an option of `command` is an error; a similar one gets a warning.
Result<void> check_dotenv_name(const std::string& name, const Arguments& command);

}  // namespace raftperf::cli
