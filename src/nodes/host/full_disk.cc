// SPDX-License-Identifier: Apache-2.0
#include "host/full_disk.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/magic.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "base/files.h"
#include "host/namespaces.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;

constexpr unsigned long kTmpfsFlags = MS_NOSUID | MS_NODEV;

Result<struct statfs> space_of(const fs::path& root) {
  struct statfs space {};
  if (::statfs(root.c_str(), &space) != 0) {
    return system_error(root);
  }
  return space;
}

bool resize_tmpfs(const fs::path& root, std::uint64_t bytes) {
  return ::mount(nullptr, root.c_str(), nullptr, MS_REMOUNT | kTmpfsFlags,
                 fmt::format("size={}", bytes).c_str()) == 0;
}

}  // namespace

Result<void> mount_own_tmpfs(const fs::path& root, int shares) {
  TRY(enter_mount_namespace());
  TRY_ASSIGN(const auto space, space_of(root.parent_path()));
  // A tmpfs without a limit reports no blocks.
  const std::string options =
      space.f_blocks == 0 ? fmt::format("mode=700,size={}%", std::max(1, 50 / shares))
                          : fmt::format("mode=700,size={}",
                                        space.f_bavail * static_cast<std::uint64_t>(space.f_bsize) /
                                            static_cast<std::uint64_t>(shares));
  return ::mkdir(root.c_str(), 0700) == 0 &&
                 ::mount("tmpfs", root.c_str(), "tmpfs", kTmpfsFlags, options.c_str()) == 0
             ? Result<void>()
             : system_error(root);
}

Result<FullDisk> FullDisk::fill(const fs::path& root) {
  struct stat inner {};
  struct stat outer {};
  if (::lstat(root.c_str(), &inner) != 0 || ::stat(root.parent_path().c_str(), &outer) != 0 ||
      !S_ISDIR(inner.st_mode) || inner.st_dev == outer.st_dev) {
    return Error::unsupported("the node has no file system of its own");
  }
  FullDisk disk(root);
  TRY_ASSIGN(const auto space, space_of(root));
  TRY(space.f_type == TMPFS_MAGIC ? disk.shrink_tmpfs() : disk.allocate_filler());
  TRY_ASSIGN(const auto full, space_of(root));
  // A busy node may already have taken the last block of a tmpfs.
  disk.free_blocks_ = disk.tmpfs_bytes_ > 0 ? 1 : full.f_bfree;
  disk.filled_ = fs::file_time_type::clock::now();
  return disk;
}

Result<void> FullDisk::shrink_tmpfs() {
  constexpr int kAttemptsMax = 1000;  // The kernel refuses a size that the node has outgrown.
  for (int attempt = 0; attempt < kAttemptsMax; ++attempt) {
    TRY_ASSIGN(const auto space, space_of(root_));
    const auto block = static_cast<std::uint64_t>(space.f_bsize);
    tmpfs_bytes_ = space.f_blocks * block;
    if (resize_tmpfs(root_, (space.f_blocks - space.f_bfree + 1) * block)) {
      return {};
    }
    if (errno != EINVAL) {
      break;
    }
  }
  return system_error("cannot shrink the node's file system");
}

Result<void> FullDisk::allocate_filler() const {
  constexpr off_t kBlock = 4096;
  const FileDescriptor file(
      ::open(filler().c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (!file.valid()) {
    return system_error(filler());
  }
  // The image is sparse and nothing is written, so this takes no space outside it.
  off_t size = 0;
  for (off_t piece = off_t{1} << 30U; piece >= kBlock;) {
    if (::fallocate(file.get(), 0, size, piece) == 0) {
      size += piece;
    } else if (errno == ENOSPC) {
      piece /= 2;
    } else {
      const Error error = system_error(filler());
      (void)::unlink(filler().c_str());
      return error;
    }
  }
  return size < kBlock || ::ftruncate(file.get(), size - kBlock) == 0 ? Result<void>()
                                                                      : system_error(filler());
}

bool FullDisk::has_changed_directory() const {
  std::error_code ignored;
  bool is_changed = fs::last_write_time(root_, ignored) > filled_;
  std::error_code error;
  for (fs::recursive_directory_iterator entry(root_, error), end;
       !is_changed && !error && entry != end; entry.increment(error)) {
    is_changed = entry->is_directory(ignored) && entry->last_write_time(ignored) > filled_;
  }
  return is_changed;
}

Result<bool> FullDisk::free() const {
  TRY_ASSIGN(const auto space, space_of(root_));
  const bool was_needed = space.f_bfree < free_blocks_ || has_changed_directory();
  if (tmpfs_bytes_ > 0) {
    return resize_tmpfs(root_, tmpfs_bytes_) ? Result<bool>(was_needed) : system_error(root_);
  }
  // ext4 reuses freed blocks only after the next commit of its journal.
  const FileDescriptor root(::open(root_.c_str(), O_DIRECTORY | O_CLOEXEC));
  return ::unlink(filler().c_str()) == 0 && root.valid() && ::fsync(root.get()) == 0
             ? Result<bool>(was_needed)
             : system_error(filler());
}

}  // namespace raftperf::cluster
