// SPDX-License-Identifier: Apache-2.0
//
// Is this disk good enough for etcd?
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <vector>

#include "host/process.h"
#include "machine/answer.h"
#include "machine/synced_log.h"

namespace raftperf::machine {

/// What etcd's documentation asks of p99 of the syncs of its log.
inline constexpr load::Duration kSyncP99Limit = std::chrono::milliseconds{10};
/// etcd's defaults. A longer stall of the leader delays a heartbeat, or costs it leadership.
inline constexpr load::Duration kEtcdHeartbeat = std::chrono::milliseconds{100};
inline constexpr load::Duration kEtcdElectionTimeout = std::chrono::seconds{1};

struct DiskResults {
  std::filesystem::path directory;
  Medium medium = Medium::kDisk;
  std::uint64_t syncs = 0;  ///< At least one.
  load::Duration elapsed{0};
  load::Duration p50{0};
  load::Duration p99{0};
  load::Duration max{0};
  bool is_interrupted = false;
  std::vector<load::Duration> slow{};  ///< The syncs from `kSyncP99Limit` on.
};

/// Appends to a log in `directory` until it is full or `limit` has passed.
Result<DiskResults> check_disk(const std::filesystem::path& directory, load::Duration limit,
                               const cluster::Interrupted& interrupted);

Answer disk_answer(const DiskResults& disk);
nlohmann::ordered_json disk_json(const DiskResults& disk);

}  // namespace raftperf::machine
