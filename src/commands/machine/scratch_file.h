// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <memory>

#include "base/files.h"
#include "base/result.h"

namespace raftperf::machine {

/// A new file that is removed by the destructor, or by a child process if this one is killed.
///
/// It keeps its name until then, because a file system may skip part of the sync of a file that
/// has none: nobody could find that file after a crash.
class ScratchFile {
 public:
  static Result<std::unique_ptr<ScratchFile>> create(const std::filesystem::path& directory);

  ScratchFile(const ScratchFile&) = delete;
  ScratchFile& operator=(const ScratchFile&) = delete;
  ~ScratchFile();

  [[nodiscard]] int descriptor() const noexcept { return file_.get(); }

 private:
  ScratchFile() = default;

  Result<void> start_remover();

  std::filesystem::path path_;
  FileDescriptor file_;
  FileDescriptor alive_;  ///< The remover waits until this end of a pipe is closed.
  pid_t remover_ = -1;
};

}  // namespace raftperf::machine
