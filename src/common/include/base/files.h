// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <unistd.h>

#include <filesystem>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"

namespace raftperf {

/// Owns a file descriptor and closes it once. -1 means none.
class FileDescriptor {
 public:
  FileDescriptor() = default;
  explicit FileDescriptor(int fd) noexcept : fd_(fd) {}
  FileDescriptor(FileDescriptor&& other) noexcept : fd_(std::exchange(other.fd_, -1)) {}
  FileDescriptor& operator=(FileDescriptor&& other) noexcept {
    if (this != &other) {
      reset(std::exchange(other.fd_, -1));
    }
    return *this;
  }
  FileDescriptor(const FileDescriptor&) = delete;
  FileDescriptor& operator=(const FileDescriptor&) = delete;
  ~FileDescriptor() { reset(); }

  [[nodiscard]] int get() const noexcept { return fd_; }
  [[nodiscard]] bool valid() const noexcept { return fd_ >= 0; }
  [[nodiscard]] int release() noexcept { return std::exchange(fd_, -1); }
  void reset(int fd = -1) noexcept {
    if (fd_ >= 0) {
      ::close(fd_);
    }
    fd_ = fd;
  }

 private:
  int fd_ = -1;
};

/// Replaces what a file holds. A reader, also one after a crash, sees the old contents or the new
/// ones: they are written to a file beside it, synced, and renamed. Mode and links stay: what a
/// link points to is replaced, not the link.
///
/// A device, a pipe or a file that this process has open (/dev/stdout) is written to instead.
/// Blocks until the data are on disk. An error names the path, and leaves the old contents.
Result<void> write_file(const std::filesystem::path& path, std::string_view contents);

/// Writes all of it to an open file, however often that takes. 0, or the error's number.
int write_all(int fd, std::string_view contents) noexcept;

/// The whole of a file, byte by byte. An error names the path.
Result<std::string> read_file(const std::filesystem::path& path);

/// What is left to read of an open file or pipe. An error calls it `name`.
Result<std::string> read_all(int fd, const std::string& name);

/// What stands directly in a folder, in alphabetical order; nothing if it cannot be read.
std::vector<std::filesystem::path> entries_of(const std::filesystem::path& folder);

/// Fills descriptors 0 to 2 where the caller closed them (`>&-`): else the next file or
/// socket to be opened gets the number, and what is meant for people is written into it. In
/// place of an output stands one that cannot be written, so that it is no success either.
/// Called first in `main`.
void hold_standard_streams() noexcept;

}  // namespace raftperf
