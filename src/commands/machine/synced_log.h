// SPDX-License-Identifier: Apache-2.0
//
// The customary imitation of etcd's write-ahead log, as in
// `fio --rw=write --ioengine=sync --fdatasync=1 --size=22m --bs=2300`.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>

#include "base/result.h"
#include "machine/scratch_file.h"
#include "workload/time.h"

namespace raftperf::machine {

inline constexpr std::size_t kEntryBytes = 2300;
inline constexpr std::uint64_t kLogBytes = std::uint64_t{22} << 20U;
inline constexpr std::uint64_t kLogEntries = kLogBytes / kEntryBytes;

enum class Medium : std::uint8_t { kDisk, kMemory };

/// What a directory is on. An Error if it is none, or if logs would leave it little room.
Result<Medium> inspect_directory(const std::filesystem::path& directory);

/// Not thread-safe.
class SyncedLog {
 public:
  static Result<SyncedLog> create(const std::filesystem::path& directory);

  [[nodiscard]] bool is_full() const noexcept { return entries_ == kLogEntries; }
  /// Writes an entry and syncs it. Returns the time of the sync alone. REQUIRES: not full.
  Result<load::Duration> append();

 private:
  explicit SyncedLog(std::unique_ptr<ScratchFile> file) : file_(std::move(file)) {}

  std::unique_ptr<ScratchFile> file_;
  std::uint64_t entries_ = 0;
};

}  // namespace raftperf::machine
