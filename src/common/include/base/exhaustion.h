// SPDX-License-Identifier: Apache-2.0
//
// What the program says when it can get no further thread or memory.
#pragma once

#include <string>
#include <system_error>

namespace raftperf {

inline constexpr const char* kNoMemoryText =
    "there is not enough memory for this run; use fewer --workers or a lower --max-inflight";

std::string no_thread_text(const std::system_error& error);

/// From now on, a thread that has no handler for such an exception ends the process with its text
/// and exit status 3 instead of aborting it. The supervisors then stop their nodes.
void exit_on_exhaustion();

}  // namespace raftperf
