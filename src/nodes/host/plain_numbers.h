// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdlib>
#include <map>
#include <string>

namespace raftperf::cluster {

/// Adds to a program's variables what makes it log a decimal point in any locale, since durations
/// are read from its log. Its character set stays.
inline std::map<std::string, std::string> with_plain_numbers(
    std::map<std::string, std::string> variables) {
  if (const char* all = std::getenv("LC_ALL"); all != nullptr && *all != '\0') {
    variables.try_emplace("LC_CTYPE", all);
    variables.try_emplace("LC_ALL", "");  // It would override LC_NUMERIC; empty counts as unset.
  }
  variables.try_emplace("LC_NUMERIC", "C");
  return variables;
}

}  // namespace raftperf::cluster
