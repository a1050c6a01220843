// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace raftperf::cluster {

/// What the files below a directory held just before a power loss. Whatever differs afterwards had
/// not been synced, and a real disk may have stored any of its sectors.
class FilesBeforeCut {
 public:
  static constexpr std::size_t kSectorBytes = 512;
  static constexpr std::size_t kBlockBytes = 4096;  ///< The file system's block size.
  /// More is not compared. The newest files come first, and the end of each.
  static constexpr std::uint64_t kBytesMax = std::uint64_t{256} << 20U;

  static Result<FilesBeforeCut> read(const std::filesystem::path& root);

  /// Writes some of a file's lost data back, and syncs it: the first part, a scattered half, or the
  /// first part followed by zeros up to the file's former size. Overwritten data returns by
  /// sectors, and new data by blocks. A file that is gone stays so. Returns the number of changed
  /// sectors.
  [[nodiscard]] Result<std::uint64_t> restore_some(std::uint64_t seed) const;

 private:
  struct Extent {
    off_t offset = 0;  ///< The start of a block.
    std::string bytes;
  };
  struct File {
    std::filesystem::path path;
    ino_t inode = 0;
    off_t size = 0;
    std::vector<Extent> extents{};  ///< Sorted by offset.
  };

  /// A part of an extent that a disk stores whole or not at all.
  struct Piece {
    off_t offset = 0;
    std::string_view bytes;
  };

  /// The pieces of `file` that differ from what `after_cut` holds.
  static Result<std::vector<Piece>> lost_pieces(const File& file, int after_cut);
  static Result<std::uint64_t> restore_some(const File& file, std::uint64_t seed);

  std::vector<File> files_;
};

}  // namespace raftperf::cluster
