// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <filesystem>
#include <string>
#include <vector>

#include "base/files.h"
#include "base/units.h"

namespace raftperf::cluster {

/// Empty if it is not there: processes and threads come and go.
inline std::string text_of(const std::filesystem::path& path) {
  const auto text = read_file(path);
  return text ? *text : "";
}

/// The numeric names in a directory of /proc, the lowest first.
inline std::vector<int> numbers_in(const std::string& path) {
  std::vector<int> numbers;
  for (const std::filesystem::path& entry : entries_of(path)) {
    if (const auto number = parse_digits<int>(entry.filename().native())) {
      numbers.push_back(*number);
    }
  }
  std::ranges::sort(numbers);
  return numbers;
}

}  // namespace raftperf::cluster
