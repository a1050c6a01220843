// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <utility>

#include "base/files.h"
#include "base/result.h"

namespace raftperf::cluster {

/// An ext4 file system in a loop image that can lose its unsynced data, as in a power failure. It
/// is mounted in a private mount namespace, so the kernel releases it however the process ends.
class VolatileDisk {
 public:
  /// An Error names the missing privilege or program.
  static Result<void> check();

  /// Where the file system of `directory` appears.
  static std::filesystem::path mount_point(const std::filesystem::path& directory) {
    return directory / "disk";
  }

  /// The image is kept in `directory`.
  explicit VolatileDisk(std::filesystem::path directory) : directory_(std::move(directory)) {}
  VolatileDisk(const VolatileDisk&) = delete;
  VolatileDisk& operator=(const VolatileDisk&) = delete;
  ~VolatileDisk();

  /// Formats and mounts it. REQUIRES: the process has a single thread.
  Result<void> create() const;
  Result<void> sync();
  /// An Error unless a file was written after the last `sync` whose path, from a slash for the
  /// file system's root, matches this POSIX extended regular expression.
  Result<void> check_written(const std::string& pattern) const;
  /// REQUIRES: no process uses the file system.
  Result<void> discard_unsynced() const;
  /// Like `discard_unsynced`, but some sectors of the unsynced data stay. Returns their number.
  [[nodiscard]] Result<std::uint64_t> tear_unsynced(std::uint64_t seed) const;

 private:
  [[nodiscard]] std::filesystem::path image() const { return directory_ / "disk.img"; }
  Result<void> attach() const;
  /// Opens the root of the image's file system, and refuses any other.
  [[nodiscard]] Result<FileDescriptor> open_root() const;

  std::filesystem::path directory_;
  std::filesystem::file_time_type synced_;
};

}  // namespace raftperf::cluster
