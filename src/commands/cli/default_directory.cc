// SPDX-License-Identifier: Apache-2.0
#include "cli/default_directory.h"

#include <fmt/format.h>

#include <filesystem>

#include "host/abstract_name.h"

namespace raftperf::cli {

std::string claim_default_directory(const std::string& wanted) {
  namespace fs = std::filesystem;
  for (int number = 1;; ++number) {
    std::string path = number == 1 ? wanted : fmt::format("{}-{}", wanted, number);
    std::error_code ignored;
    const fs::path resolved = fs::weakly_canonical(fs::absolute(path, ignored), ignored);
    const std::size_t hash = fs::hash_value(resolved.empty() ? fs::path(path) : resolved);
    auto holder = cluster::AbstractName(fmt::format("raftperf/directory/{:x}", hash)).take();
    // Looked for second: its last holder may have created it and ended.
    if ((holder && !holder->valid()) || fs::exists(path, ignored)) {
      continue;
    }
    if (holder) {
      (void)holder->release();  // It stays open until this process ends.
    }
    return path;
  }
}

}  // namespace raftperf::cli
