// SPDX-License-Identifier: Apache-2.0
//
// Parts of the commands that a result suggests, quoted for a shell and without secrets.
#pragma once

#include <string>
#include <string_view>

#include "experiment/systems.h"
#include "plan/plan.h"

namespace raftperf::experiment {

/// " --name value". REQUIRES: an option of the table.
std::string flag_text(std::string_view name, const std::string& text);

/// The words that select the same system and cluster for another command.
std::string system_words(const run::Plan& plan, const Options& options);

}  // namespace raftperf::experiment
