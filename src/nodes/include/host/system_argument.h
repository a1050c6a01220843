// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "host/shell_text.h"

namespace raftperf::cluster {

/// What names a job's system on a command line, quoted for a shell: its name, or the path of its
/// definition. `about` is the JSON object `JobSpec::about`.
template <typename Json>
std::string system_argument(const Json& about) {
  return shell_word(about.value("argument", ""));
}

}  // namespace raftperf::cluster
