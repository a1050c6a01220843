// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <string_view>

#include "base/files.h"
#include "base/result.h"

namespace raftperf {

/// A directory of plain files in TMPDIR. It is removed by the destructor, by a SIGINT, SIGTERM or
/// SIGHUP that ends the process, and after any other death by the next `create` with its prefix.
class TemporaryDirectory {
 public:
  /// Installs handlers for those of the three signals that have their default action.
  static Result<TemporaryDirectory> create(std::string_view prefix);

  TemporaryDirectory(TemporaryDirectory&& other) noexcept;
  TemporaryDirectory& operator=(TemporaryDirectory&&) = delete;
  ~TemporaryDirectory();

  [[nodiscard]] const std::filesystem::path& path() const noexcept { return path_; }

 private:
  TemporaryDirectory() = default;

  std::filesystem::path path_;
  FileDescriptor lock_;  ///< The directory itself, locked while its owner lives.
  int slot_ = -1;        ///< The index in the signal handler's table; -1 if that was full.
};

}  // namespace raftperf
