// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "base/result.h"

namespace raftperf::cluster {

/// What the files below a directory held just before a power loss. Whatever differs afterwards had
/// not been synced, and a real disk may have stored any of its sectors.
class FilesBeforeCut {
 public:
  static constexpr std::size_t kSectorBytes = 512;
  /// More is not compared. The newest files come first, and the end of each.
  static constexpr std::uint64_t kBytesMax = std::uint64_t{256} << 20U;

  static Result<FilesBeforeCut> read(const std::filesystem::path& root);

  /// Writes some of the lost sectors back, and syncs them: the first few of a file, or a scattered
  /// half. A file that is gone stays so. Returns their number.
  [[nodiscard]] Result<std::uint64_t> restore_some(std::uint64_t seed) const;

 private:
  struct Extent {
    off_t offset = 0;  ///< That of a sector.
    std::string bytes;
  };
  struct File {
    std::filesystem::path path;
    ino_t inode = 0;
    std::vector<Extent> extents{};  ///< In the order of their offsets.
  };

  static Result<std::uint64_t> restore_some(const File& file, std::uint64_t seed);

  std::vector<File> files_;
};

}  // namespace raftperf::cluster
