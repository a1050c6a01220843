// SPDX-License-Identifier: Apache-2.0
#include "host/volatile_disk.h"

#include <fcntl.h>
#include <regex.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include <cerrno>
#include <chrono>
#include <cstdint>
#include <thread>

#include "host/namespaces.h"
#include "host/process.h"
#include "host/unsynced_sectors.h"

namespace raftperf::cluster {
namespace {

constexpr const char* kImageSize = "16G";  // Sparse.
// EXT4_IOC_SHUTDOWN and EXT4_GOING_FLAGS_NOLOGFLUSH, which older kernel headers do not export.
constexpr unsigned long kShutdown = _IOR('X', 125, std::uint32_t);
constexpr std::uint32_t kWithoutFlush = 2;
constexpr std::chrono::seconds kUnmountPatience{10};

}  // namespace

Result<void> VolatileDisk::check() {
  if (::geteuid() != 0 || ::access("/dev/loop-control", W_OK) != 0) {
    return Error::unsupported("needs root and loop devices").advise("run it with sudo");
  }
  TRY(find_program("mkfs.ext4"));
  TRY(find_program("mount"));
  return {};
}

VolatileDisk::~VolatileDisk() { (void)::umount2(mount_point(directory_).c_str(), MNT_DETACH); }

Result<void> VolatileDisk::create() const {
  TRY(enter_mount_namespace());
  const std::filesystem::path root = mount_point(directory_);
  if (::mkdir(root.c_str(), 0700) != 0) {
    return system_error(root);
  }
  TRY(output_of(
      {"mkfs.ext4", "-q", "-E", "lazy_itable_init,lazy_journal_init", image(), kImageSize}));
  TRY(attach());
  // Servers expect an empty, private data directory.
  return ::rmdir((root / "lost+found").c_str()) == 0 && ::chmod(root.c_str(), 0700) == 0
             ? Result<void>()
             : system_error(root);
}

Result<void> VolatileDisk::attach() const {
  // With auto_da_alloc, ext4 flushes a file that replaces another, and so hides a missing sync.
  TRY(output_of({"mount", "-n", "-t", "ext4", "-o", "loop,noinit_itable,noauto_da_alloc", image(),
                 mount_point(directory_)}));
  return {};
}

Result<FileDescriptor> VolatileDisk::open_root() const {
  FileDescriptor root(
      ::open(mount_point(directory_).c_str(), O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  struct stat inner {};
  struct stat outer {};
  if (!root.valid() || ::fstat(root.get(), &inner) != 0 ||
      ::stat(directory_.c_str(), &outer) != 0 || inner.st_dev == outer.st_dev) {
    return Error::unsupported("the node's disk image is not mounted");
  }
  return root;
}

Result<void> VolatileDisk::sync() {
  TRY_ASSIGN(const auto root, open_root());
  synced_ = std::filesystem::file_time_type::clock::now();
  return ::syncfs(root.get()) == 0 ? Result<void>() : system_error("syncfs");
}

Result<void> VolatileDisk::check_written(const std::string& pattern) const {
  regex_t expression{};
  if (::regcomp(&expression, pattern.c_str(), REG_EXTENDED | REG_NOSUB) != 0) {
    return Error::invalid("the pattern is no regular expression");
  }
  const std::filesystem::path root = mount_point(directory_);
  bool found = false;
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator entry(root, error), end;
       !found && !error && entry != end; entry.increment(error)) {
    const std::string path = entry->path().string().substr(root.string().size());
    std::error_code ignored;
    found = ::regexec(&expression, path.c_str(), 0, nullptr, 0) == 0 &&
            entry->last_write_time(ignored) > synced_;
  }
  ::regfree(&expression);
  return found ? Result<void>() : Error::not_found("no such file was written");
}

Result<void> VolatileDisk::discard_unsynced() const {
  TRY_ASSIGN(auto root, open_root());
  if (::ioctl(root.get(), kShutdown, &kWithoutFlush) != 0) {
    return system_error("cannot shut down the node's file system");
  }
  root.reset();
  // Another process may be reading the node's files through /proc, and lets go once they fail.
  const auto deadline = std::chrono::steady_clock::now() + kUnmountPatience;
  while (::umount(mount_point(directory_).c_str()) != 0) {
    if (errno != EBUSY || std::chrono::steady_clock::now() >= deadline) {
      return system_error("cannot unmount the node's file system");
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return attach();
}

Result<std::uint64_t> VolatileDisk::tear_unsynced(std::uint64_t seed) const {
  TRY_ASSIGN(const auto before, FilesBeforeCut::read(mount_point(directory_)));
  TRY(discard_unsynced());
  return before.restore_some(seed);
}

}  // namespace raftperf::cluster
