// SPDX-License-Identifier: Apache-2.0
#include "base/superseded.h"

#include <string>

namespace raftperf {

namespace fs = std::filesystem;

Result<fs::path> superseded_path(const fs::path& path) {
  const fs::path folder = path.parent_path() / kSupersededFolder;
  std::error_code code;
  fs::create_directory(folder, code);
  if (code) {
    return system_error(folder, code.value());
  }
  for (int i = 1;; ++i) {
    fs::path target = folder / (std::to_string(i) + "-" + path.filename().string());
    if (!fs::exists(fs::symlink_status(target, code))) {
      return target;
    }
  }
}

Result<void> supersede(const fs::path& path) {
  std::error_code code;
  if (!fs::exists(fs::symlink_status(path, code))) {
    return {};
  }
  TRY_ASSIGN(const fs::path target, superseded_path(path));
  fs::rename(path, target, code);
  return code ? system_error(path, code.value()) : Result<void>();
}

}  // namespace raftperf
