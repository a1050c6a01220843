// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include "base/arguments.h"
#include "base/result.h"

namespace raftperf::cli {

/// Converts Make's variables into flags. Make passes those of its command line (RATE=5000) and of
/// .env (RATE?=5000) after the word --make. The second kind applies only to commands that have such
/// an option. After --make-chain so does the first, as in `make start client RATE=5000`. A knob of
/// the system (PIPELINE=8) becomes part of --set. A typo is an error, and anything else that has no
/// effect gets a warning.
Result<void> take_make_variables(const Arguments& app, std::vector<std::string>& words);

}  // namespace raftperf::cli
