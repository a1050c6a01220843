// SPDX-License-Identifier: Apache-2.0
//
// Fills the file system that a node has to itself: a tmpfs, or the image of a `VolatileDisk`.
#pragma once

#include <cstdint>
#include <filesystem>
#include <utility>

#include "base/result.h"

namespace raftperf::cluster {

/// Mounts an empty tmpfs at `root` in a new mount namespace, which the kernel removes with the
/// process. Its size is one of `shares` equal parts of the free space at that place.
/// REQUIRES: a single thread, and `acquire_namespace_privilege` in an ancestor.
Result<void> mount_own_tmpfs(const std::filesystem::path& root, int shares);

class FullDisk {
 public:
  /// Leaves one block free, whose use shows that the node needed space. Refuses a directory that
  /// is not the root of a file system.
  static Result<FullDisk> fill(const std::filesystem::path& root);

  /// Makes the space available again. Returns whether the node has needed any: it took the last
  /// block, or changed a directory, as it does to begin a file that it could not allocate.
  [[nodiscard]] Result<bool> free() const;

 private:
  explicit FullDisk(std::filesystem::path root) : root_(std::move(root)) {}

  Result<void> shrink_tmpfs();
  [[nodiscard]] Result<void> allocate_filler() const;
  [[nodiscard]] bool has_changed_directory() const;
  [[nodiscard]] std::filesystem::path filler() const { return root_ / ".raftperf-filler"; }

  std::filesystem::path root_;
  std::uint64_t tmpfs_bytes_ = 0;  ///< The former size of the tmpfs; 0 for another file system.
  std::uint64_t free_blocks_ = 0;  ///< The blocks that were free once it was filled.
  std::filesystem::file_time_type filled_;
};

}  // namespace raftperf::cluster
