// SPDX-License-Identifier: Apache-2.0
#include "machine/synced_log.h"

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/vfs.h>

#include <array>
#include <chrono>

#include "base/random.h"

namespace raftperf::machine {
namespace {

// Whatever else writes to this disk, such as an etcd in production, must not run out of space.
constexpr std::uint64_t kRoomForLogsMin = std::uint64_t{128} << 20U;

}  // namespace

Result<Medium> inspect_directory(const std::filesystem::path& directory) {
  struct statfs info {};
  // The final slash makes the call fail for a file.
  if (::statfs((directory / "").c_str(), &info) != 0) {
    return Error::io("{}", std::strerror(errno)).advise("name an existing directory on the disk");
  }
  const std::uint64_t free_bytes = info.f_bavail * static_cast<std::uint64_t>(info.f_bsize);
  const bool has_limit = info.f_blocks != 0;
  if (has_limit && free_bytes < kRoomForLogsMin) {
    return Error::io("only {} MiB are free", free_bytes >> 20U)
        .advise("free at least {} MiB on that disk", kRoomForLogsMin >> 20U);
  }
  return info.f_type == TMPFS_MAGIC || info.f_type == RAMFS_MAGIC ? Medium::kMemory : Medium::kDisk;
}

Result<SyncedLog> SyncedLog::create(const std::filesystem::path& directory) {
  auto file = ScratchFile::create(directory);
  if (!file) {
    return file.failure().advise("name a directory that you can write to");
  }
  // Like etcd and fio. Where the file system cannot do that, they go on without.
  if (::fallocate((*file)->descriptor(), 0, 0, kLogBytes) != 0 &&
      (errno == ENOSPC || errno == EDQUOT)) {
    return Error::io("{}", std::strerror(errno))
        .advise("make room for {} MiB there", kLogBytes >> 20U);
  }
  return SyncedLog(*std::move(file));
}

Result<load::Duration> SyncedLog::append() {
  CHECK(!is_full());
  // Different bytes each time, since storage may compress or deduplicate.
  std::array<char, kEntryBytes> entry{};
  for (std::size_t i = 0; i < entry.size(); i += sizeof(std::uint64_t)) {
    const std::uint64_t bits = scramble(entries_ * kEntryBytes + i);
    std::memcpy(&entry[i], &bits, std::min(sizeof bits, entry.size() - i));
  }
  ++entries_;
  if (const int code = write_all(file_->descriptor(), {entry.data(), entry.size()}); code != 0) {
    return system_error("a write failed", code);
  }
  const auto start = std::chrono::steady_clock::now();
  while (::fdatasync(file_->descriptor()) != 0) {
    if (errno != EINTR) {
      return system_error("a sync failed");
    }
  }
  return std::chrono::steady_clock::now() - start;
}

}  // namespace raftperf::machine
