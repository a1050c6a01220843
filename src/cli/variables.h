// SPDX-License-Identifier: Apache-2.0
//
// Options under their upper-case names, in the environment and in .env.
#pragma once

#include <string>
#include <string_view>

#include "base/arguments.h"
#include "base/result.h"

namespace raftperf::cli {

/// Prints a warning for each RAFTPERF_* variable that nothing reads.
void warn_of_unknown_variables();

/// Whether other programs use this name so widely that it is not read from .env.
bool is_common_name(std::string_view name);

/// Checks a name in .env that is not an option. The file may hold settings of other programs, so
/// only a name one keystroke from an option of `command` is an error; a similar one gets a warning.
Result<void> check_dotenv_name(const std::string& name, const Arguments& command);

}  // namespace raftperf::cli
