// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "base/arguments.h"

namespace raftperf::cli {

/// What may have been meant by a word that `command` does not know: another tool may have taught
/// it, or another command has it. Empty where nothing is near.
std::string hint(const std::string& word, const Arguments& command, const Arguments& all);

}  // namespace raftperf::cli
