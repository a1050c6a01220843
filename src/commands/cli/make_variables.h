// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include "base/arguments.h"
#include "base/result.h"

namespace raftperf::cli {

/// Make hands on what stands on its command line (RATE=5000) or in .env (RATE?=5000), after the
/// word --make. The second kind is for the commands that have such an option. After --make-chain
/// so is the first, as in `make start client RATE=5000`. This turns them into flags. A knob of the
/// system (PIPELINE=8) becomes part of --set. A slip of the pen is an error, and anything else that
/// has no effect gets a warning.
Result<void> take_make_variables(const Arguments& app, std::vector<std::string>& words);

}  // namespace raftperf::cli
